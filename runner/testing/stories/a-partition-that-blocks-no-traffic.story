unknown: the fault "partition" was injected once, but never had any effect
part       linearizable is valid: all 9 operations on 2 keys are linearizable as register; final reads confirmed 1 update made near the fault
part       recovery is valid: write succeeded after the last fault; 2 keys were read on n1, n2, n3
part       vacuity is unknown
fault      fault: 'partition', injected: 1, failed: 0, effective: 0, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 0 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 6, write: 3 }, nodes: { n1: 5, n2: 2, n3: 2 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      write (owed); read
not tried  partition (owed): injected without effect
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 5725.43, loadMs: 5725.43, ok: 3, fail: 0, info: 0, p99: 20
