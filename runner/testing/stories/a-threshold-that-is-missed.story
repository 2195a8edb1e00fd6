valid: all 210 operations on 21 keys are linearizable as register; final reads confirmed 18 updates made near the 3 faults
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 21 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 3 of 3
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 42, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 131 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 134, write: 76 }, nodes: { n1: 60, n2: 87, n3: 63 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 6023.68, loadMs: 6000, ok: 144, fail: 0, info: 28, timeout: 28, p99: 29.28, withTimeouts: { p50: 20.02, p90: 20.02, p99: 29.28, p999: 30.97, max: 30.97, mean: 20.28 }
