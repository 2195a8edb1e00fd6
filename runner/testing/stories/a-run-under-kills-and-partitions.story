valid: all 473 operations on 45 keys are linearizable as register; final reads confirmed 41 updates made near the 5 faults
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 45 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: kill 3 of 3, partition 2 of 2
fault      fault: 'kill', injected: 3, failed: 0, effective: 3, effects: { errors: 34, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 4, dropped: 0, killedNodes: 3 }
fault      fault: 'partition', injected: 2, failed: 0, effective: 2, effects: { errors: 9, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 86 }
exercised  failovers: 0, restarts: 3, expectedExits: 0, operations: { read: 297, write: 176 }, nodes: { n1: 165, n2: 147, n3: 161 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      kill (owed); partition (owed); read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
load       durationMs: 12003.1, loadMs: 12000, ok: 336, fail: 26, info: 9, unreachable: 26, timeout: 9, p99: 31.52, withTimeouts: { p50: 20.02, p90: 20.02, p99: 31.52, p999: 47.98, max: 47.98, mean: 20.39 }
