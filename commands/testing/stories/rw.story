invalid: not linearizable: key 5: lost write: read → null on n1 began at 124.2179 s, but write 71 on n1 had been acknowledged 123 s before; still so at the deadline (--settle)
part       linearizable is invalid: not linearizable: key 5: lost write: read → null on n1 began at 124.2179 s, but write 71 on n1 had been acknowledged 123 s before
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: read, write succeeded after the last fault; 47 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'linearizable register', checker: 'linearizable', atNs: 124219491615, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 17, slowOperations: 60, leaderChanges: 5, termChanges: 11, memberChanges: 0, silentNodes: 0, dropped: 641 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { read: 396, write: 118 }, nodes: { n1: 216, n2: 135, n3: 163 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; read (owed); write (owed)
not tried  restart: no node was restarted
load       durationMs: 4201.54, loadMs: 4000, ok: 230, fail: 0, info: 13, unclear: 13, p99: 832
witness    checker: 'linearizable', anomaly: 'lost write', key: '5', atNs: 124219491615
           suspect: #75 n2 write 39 is info
           suspect: #79 n2 write 42 is info
           named: #136 n1 write 71 is ok (lost)
           context: #142 n1 read → 71 is ok
           culprit: #921 n1 read → null is ok (cannot be linearized)
           named: #1035 n3 read → null is ok (also misses the write)
           fault 0: during
           fault 1: between
           fault 2: between
           fault 3: between
symptom    signature: 'linearizable register', anomaly: 'lost write', key: '5', node: 'n1', role: null, faultIds: [ 0, 1, 2, 3 ], uncertain: 0, suspects: 2
focus      atNs: 124219491615, node: 'n1', key: '5', values: [ '71' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '5', id: 'linearizable register', signature: 'linearizable register', atNs: 124219491615, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'lost write, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'lost write', link: 'cut-off' }, atNs: 124219491615
