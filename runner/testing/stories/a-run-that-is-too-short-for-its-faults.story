unknown: the fault "kill" was never scheduled: --time is too short, or --nemesis-interval too long; the fault "partition" was never scheduled: --time is too short, or --nemesis-interval too long
part       linearizable is valid: all 38 operations on 2 keys are linearizable as register
part       recovery is valid: read, write succeeded after the last fault; 2 keys were read on n1, n2, n3
part       vacuity is unknown
fault      fault: 'kill', injected: 0, failed: 0, effective: 0, effects: {}
fault      fault: 'partition', injected: 0, failed: 0, effective: 0, effects: {}
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 23, write: 15 }, nodes: { n1: 13, n2: 13, n3: 12 }, idleNodes: []
tried      read (owed); write (owed)
not tried  kill (owed): never scheduled; use a longer --time
not tried  partition (owed): never scheduled; use a longer --time
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 1016.35, loadMs: 1000, ok: 32, fail: 0, info: 0, p99: 20
