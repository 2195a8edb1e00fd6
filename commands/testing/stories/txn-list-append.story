invalid: not strict-serializable, incompatible-order: the transaction of process 6 at 0.600 s read 2 as [1, 2, 3, 4, …, 11, 12, 13, 14], but a longer read has 28, not 14, at place 14 (incompatible-order: 80, G-cursor: 2, G0-process: 1, G-single-process: 1); read-uncommitted and weaker levels hold
part       list-append is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: txn succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'list-append: incompatible-order', checker: 'list-append', status: 'violation', evidence: 'cycles'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 13, slowOperations: 46, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 579 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { txn: 225 }, nodes: { n1: 107, n2: 49, n3: 69 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; txn (owed)
not tried  restart: no node was restarted
load       durationMs: 4152.53, loadMs: 4000, ok: 209, fail: 2, info: 14, unclear: 16, p99: 845.82
witness    checker: 'list-append', anomaly: 'incompatible-order', key: null, atNs: 4152528869
           cause: #71 n1 txn [["append", 2, 14], ["r", 0, [… 1 more, 2, 3, 4, 5, 6, 7, 8, 9]], ["r", 2, [… 6 more, 7, 8, 9, 10, 11, 12, 13, 14]]] is ok
           culprit: #74 n1 txn [["r", 2, [… 6 more, 7, 8, 9, 10, 11, 12, 13, 14]]] is ok
           cause: #166 n1 txn [["append", 4, 23], ["append", 2, 28], ["append", 0, 16]] is ok
           suspect: #184 n2 txn [["r", 1, [… 4 more, 5, 6, 8, 9, 10, 11, 12, 27]], ["r", 1, [… 4 more, 5, 6, 8, 9, 10, 11, 12, 27]], ["append", 0, 18], ["r", 2, [… 8 more, 9, 10, 11, 12, 13, 28, 30, 33]]] is ok (the first result with 28)
           cause: #249 n3 txn [["r", 1, [… 8 more, 10, 11, 12, 31, 32, 33, 34, 35]], ["r", 2, [… 9 more, 10, 11, 12, 13, 28, 39, 41, 42]], ["r", 1, [… 8 more, 10, 11, 12, 31, 32, 33, 34, 35]]] is ok (the first of the reads that miss 14)
           culprit: #416 n3 txn [["r", 4, [… 26 more, 48, 49, 50, 51, 52, 53, 54, 55]], ["r", 2, [… 31 more, 47, 61, 63, 64, 65, 66, 67, 68]]] is ok
           fault 0: during
           fault 1: during
           fault 2: between
           fault 3: during
symptom    signature: 'list-append: incompatible-order', anomaly: 'incompatible-order', key: null, node: 'n3', role: null, faultIds: [ 0, 1, 2, 3 ], uncertain: 0, suspects: 0
focus      atNs: 4152528869, node: 'n3', key: null, values: [ '14', '28' ]
violation  kind: 'anomaly', checker: 'list-append', anomaly: 'incompatible-order', id: 'list-append: incompatible-order', signature: 'list-append: incompatible-order', atNs: 2161427197, firstAtNs: 2023293282, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'list-append', anomaly: 'incompatible-order', id: 'list-append: incompatible-order, example 4', signature: 'list-append: incompatible-order', atNs: 2099644030, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'incompatible-order, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'list-append: incompatible-order', anomaly: 'incompatible-order', link: 'failed-over' }, consequences: [ 'list-append: incompatible-order' ], atNs: 2161427197
