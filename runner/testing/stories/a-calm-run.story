valid: all 178 operations on 2 keys are linearizable as register
part       linearizable is valid
part       recovery is valid: read, write succeeded after the last fault; 2 keys were read on n1, n2, n3
part       vacuity is valid: no faults were requested
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 87, write: 91 }, nodes: { n1: 60, n2: 59, n3: 59 }, idleNodes: []
tried      read (owed); write (owed)
not tried  faults: none were injected
load       durationMs: 5983.68, loadMs: 5983.68, ok: 172, fail: 0, info: 0, p99: 25.2
