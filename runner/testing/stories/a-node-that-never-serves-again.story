unknown: n2 served clients earlier, but not within 30 s after all faults were healed (93 attempts on n2; the last: timed out); if the system needs longer, set `recoveryTimeoutMs` in its file
part       linearizable is valid: all 961 operations on 33 keys are linearizable as register; final reads confirmed 21 updates made near the 3 faults
part       liveness is unknown
part       recovery is unknown: n2 served clients earlier, but not within 30 s after all faults were healed (93 attempts on n2; the last: timed out)
part       vacuity is valid: faults that had an effect: partition 3 of 3
finding    checker: 'liveness', kind: 'outage', signature: 'a node did not recover after all faults were healed', status: 'doubt', remedy: 'if the system needs longer, set `recoveryTimeoutMs` in its file', evidence: 'statement'
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 124 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 508, write: 453 }, nodes: { n1: 469, n2: 31, n3: 461 }, idleNodes: []
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 6033.22, loadMs: 6000, ok: 157, fail: 0, info: 15, timeout: 15, p99: 25.2, withTimeouts: { p50: 20.02, p90: 20.02, p99: 25.2, p999: 30.73, max: 30.73, mean: 20.2 }
exposure   'cut-or-pause': 1044000000
bug        identity: { failure: 'a node did not recover after all faults were healed', judgment: 'doubt' }, title: 'doubt (a node did not recover after all faults were healed)', isApproximate: true, faultClasses: [ 'cut-or-pause' ]
