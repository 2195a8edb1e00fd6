invalid: not linearizable: key 2: n1 returned a result that cannot be linearized: read → 4 ended at 1.4161 s, but no order of the operations allows that
part       linearizable is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: add-and-get, read succeeded after the last fault; 32 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'linearizable counter', checker: 'linearizable', atNs: 1416136488, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 56, leaderChanges: 5, termChanges: 11, memberChanges: 0, silentNodes: 0, dropped: 641 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { 'add-and-get': 118, read: 210 }, nodes: { n1: 154, n2: 73, n3: 101 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; add-and-get (owed); read (owed)
not tried  restart: no node was restarted
load       durationMs: 4201.54, loadMs: 4000, ok: 230, fail: 0, info: 13, unclear: 13, p99: 832
witness    checker: 'linearizable', anomaly: 'not linearizable', key: '2', atNs: 1416136488
           suspect: #75 n2 add-and-get 1 → unknown is info
           suspect: #79 n2 add-and-get 1 → unknown is info
           cause: #92 n1 add-and-get 1 → 5 is ok
           cause: #116 n1 add-and-get 1 → 6 is ok
           cause: #136 n1 add-and-get 1 → 7 is ok
           cause: #150 n1 add-and-get 1 → 8 is ok
           context: #154 n1 add-and-get 1 → 9 is ok
           context: #188 n1 read → 9 is ok
           culprit: #194 n1 read → 4 is ok (cannot be linearized)
           fault 0: during
symptom    signature: 'linearizable counter', anomaly: 'not linearizable', key: '2', node: 'n1', role: null, faultIds: [ 0 ], uncertain: 0, suspects: 2
focus      atNs: 1416136488, node: 'n1', key: '2', values: []
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'not linearizable', key: '2', id: 'linearizable counter', signature: 'linearizable counter', atNs: 1416136488, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'not linearizable, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable counter', anomaly: 'not linearizable', link: 'unlinked' }, atNs: 1416136488
