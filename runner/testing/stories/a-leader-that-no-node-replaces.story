valid: all 143 operations on 21 keys are linearizable as register; final reads confirmed 15 updates made near the 3 faults
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 21 keys were read on n1
part       vacuity is valid: faults that had an effect: partition 3 of 3
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 133 }
exercised  failovers: 0, failoverEvidence: 'acknowledged-writes', restarts: 0, expectedExits: 0, operations: { read: 78, write: 65 }, nodes: { n1: 143 }, idleNodes: [ { node: 'n2', unserved: [ 'reads', 'writes' ], error: 'not the primary' }, { node: 'n3', unserved: [ 'reads', 'writes' ], error: 'not the primary' } ], longestRecovery: { minMs: 0 }
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: no other node took over
not tried  restart: no node was restarted
load       durationMs: 6024.16, loadMs: 6000, ok: 120, fail: 52, info: 0, refused: 52, p99: 50.69
