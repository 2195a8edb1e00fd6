valid: all 288 operations on 45 keys are linearizable as register; final reads confirmed 29 updates made near the 6 faults
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 45 keys were read on n1
part       vacuity is valid: faults that had an effect: partition 5 of 6
fault      fault: 'partition', injected: 6, failed: 0, effective: 5, effects: { errors: 40, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 310 }
exercised  failovers: 6, failoverEvidence: 'acknowledged-writes', restarts: 0, expectedExits: 0, operations: { read: 162, write: 126 }, nodes: { n1: 212, n2: 76 }, idleNodes: [ { node: 'n3', unserved: [ 'reads', 'writes' ], error: 'not the primary' } ], longestRecovery: { minMs: 0 }
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  restart: no node was restarted
load       durationMs: 12099.66, loadMs: 12000, ok: 241, fail: 130, info: 0, refused: 130, p99: 54.75
