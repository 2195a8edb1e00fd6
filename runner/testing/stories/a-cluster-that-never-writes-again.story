unknown: no write succeeded within 30 s after all faults were healed (453 attempts; the last on n2: not the primary); if the system needs longer, set `recoveryTimeoutMs` in its file
part       linearizable is valid: all 598 operations on 16 keys are linearizable as register; final reads confirmed 9 updates made near the fault
part       liveness is unknown
part       recovery is unknown: no write succeeded within 30 s after all faults were healed (453 attempts; the last on n2: not the primary)
part       vacuity is valid: faults that had an effect: partition 1 of 1
finding    checker: 'liveness', kind: 'outage', signature: 'the cluster did not recover after all faults were healed', status: 'doubt', remedy: 'if the system needs longer, set `recoveryTimeoutMs` in its file', evidence: 'statement'
fault      fault: 'partition', injected: 1, failed: 0, effective: 1, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 58 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 548, write: 50 }, nodes: { n1: 203, n2: 203, n3: 192 }, idleNodes: []
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 5983.68, loadMs: 5963.68, ok: 131, fail: 41, info: 0, refused: 41, p99: 25.2
exposure   'cut-or-pause': 1044000000
bug        identity: { failure: 'the cluster did not recover after all faults were healed', judgment: 'doubt' }, title: 'doubt (the cluster did not recover after all faults were healed)', isApproximate: true, faultClasses: [ 'cut-or-pause' ]
