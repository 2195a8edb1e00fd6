valid: all 125 operations on 23 keys are linearizable as register; final reads confirmed 15 updates made near the 3 faults
part       leader-reports is valid: no term had two leaders (terms: 6)
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 23 keys were read on n1
part       vacuity is valid: faults that had an effect: partition 3 of 3
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 24, slowOperations: 0, leaderChanges: 5, termChanges: 7, memberChanges: 0, silentNodes: 0, dropped: 124 }
exercised  failovers: 4, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { read: 73, write: 52 }, nodes: { n1: 76, n2: 49 }, idleNodes: [ { node: 'n3', unserved: [ 'reads', 'writes' ], error: 'not the primary' } ], longestRecovery: { minMs: 0 }, waived: [ { demand: 'that every replica catches up', reason: 'the nodes report no applied index', remedy: 'let `leader` return it' } ]
tried      partition (owed); partition:isolate-leader; read (owed); write (owed); the comparison of terms
not tried  restart: no node was restarted
load       durationMs: 6074.19, loadMs: 6000, ok: 100, fail: 72, info: 0, refused: 72, p99: 50.69
