unknown: the fault "kill" was never applied
part       linearizable is valid: all 348 operations on 2 keys are linearizable as register
part       recovery is valid: read, write succeeded after the last fault; 2 keys were read on n1, n2, n3
part       vacuity is unknown
fault      fault: 'kill', injected: 0, failed: 3, effective: 0, effects: {}
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 168, write: 180 }, nodes: { n1: 116, n2: 116, n3: 116 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      read (owed); write (owed)
not tried  kill (owed): could not be injected
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 10951.38, loadMs: 10931.38, ok: 339, fail: 0, info: 0, p99: 24.18
