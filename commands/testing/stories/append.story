invalid: not linearizable: key 2: lost write: read → [8,11,21,26] on n1 began at 1.4143 s, but append 49 on n1 had been acknowledged 604 ms before
part       linearizable is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: append, read succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'linearizable append-list', checker: 'linearizable', atNs: 1416136488, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 17, slowOperations: 50, leaderChanges: 5, termChanges: 11, memberChanges: 0, silentNodes: 0, dropped: 641 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { append: 118, read: 144 }, nodes: { n1: 132, n2: 51, n3: 79 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; append (owed); read (owed)
not tried  restart: no node was restarted
load       durationMs: 4201.54, loadMs: 4000, ok: 230, fail: 0, info: 13, unclear: 13, p99: 832
witness    checker: 'linearizable', anomaly: 'lost write', key: '2', atNs: 1416136488
           background: #38 n3 append 21 is ok
           background: #48 n2 append 26 is ok
           named: #92 n1 append 49 is ok (lost)
           background: #116 n1 append 61 is ok
           background: #136 n1 append 71 is ok
           background: #150 n1 append 78 is ok
           background: #154 n1 append 80 is ok
           context: #188 n1 read → [… 1 more, 11, 21, 26, 49, 61, 71, 78, 80] is ok
           culprit: #194 n1 read → [8,11,21,26] is ok (cannot be linearized)
           named: #540 n3 read → [8,11,21,26,127, … 6 more …, 211,218,234,237,244] is ok (also misses the write)
           fault 0: during
symptom    signature: 'linearizable append-list', anomaly: 'lost write', key: '2', node: 'n1', role: null, faultIds: [ 0 ], uncertain: 0, suspects: 0
focus      atNs: 1416136488, node: 'n1', key: '2', values: [ '49' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '2', id: 'linearizable append-list', signature: 'linearizable append-list', atNs: 1416136488, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '0', id: 'linearizable append-list, example 1', signature: 'linearizable append-list', atNs: 1440392628, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'lost write, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable append-list', anomaly: 'lost write', link: 'cut-off' }, consequences: [ 'linearizable append-list' ], atNs: 1416136488
