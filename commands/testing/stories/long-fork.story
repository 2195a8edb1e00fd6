invalid: process 5 saw the write of 44 but not that of 40 at 7.716 s, and process 3 saw the opposite at 1.355 s (forks: 3)
part       long-fork is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: txn succeeded after the last fault; 25 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'long-fork: forks', checker: 'long-fork', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 34, slowOperations: 44, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 587 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { txn: 284 }, nodes: { n1: 122, n2: 63, n3: 99 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; txn (owed)
not tried  restart: no node was restarted
load       durationMs: 5443.76, loadMs: 4000, ok: 208, fail: 9, info: 12, timeout: 1, unclear: 20, p99: 568.83, withTimeouts: { p50: 1.49, p90: 3.11, p99: 581.12, p999: 2000, max: 2000, mean: 24.79, lowerBoundFrom: 2000 }
witness    checker: 'long-fork', anomaly: 'forks', key: null, atNs: 7716309119
           cause: #152 n1 txn [["w", 40, 1]] is ok
           cause: #154 n1 txn [["w", 41, 1]] is ok
           named: #164 n1 txn [["r", 40, 1], ["r", 41, 1], ["r", 42, 1], ["r", 43, null], ["r", 44, null]] is ok
           context: #165 n1 txn [["r", 40, 1], ["r", 41, 1], ["r", 42, 1], ["r", 43, null], ["r", 44, null]] is ok
           cause: #172 n3 txn [["w", 44, 1]] is ok
           suspect: #178 n2 txn [["r", 40, null], ["r", 41, null], ["r", 42, null], ["r", 43, null], ["r", 44, 1]] is ok (the first result with 1)
           culprit: #628 n3 txn [["r", 40, null], ["r", 41, null], ["r", 42, null], ["r", 43, null], ["r", 44, 1]] is ok
           fault 0: during
           fault 1: between
           fault 2: between
           fault 3: between
symptom    signature: 'long-fork: forks', anomaly: 'forks', key: null, node: 'n3', role: null, faultIds: [ 0, 1, 2, 3 ], uncertain: 0, suspects: 0
focus      atNs: 7716309119, node: 'n3', key: null, values: [ '1', '1', '1' ]
violation  kind: 'anomaly', checker: 'long-fork', anomaly: 'forks', id: 'long-fork: forks', signature: 'long-fork: forks', atNs: 7716309119, firstAtNs: 2423339352, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'long-fork', anomaly: 'forks', id: 'long-fork: forks, example 1', signature: 'long-fork: forks', atNs: 2423339352, node: 'n2'
link       kind: 'fault', relation: 'cut-off', node: 'n2', atNs: 1445000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'forks, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'long-fork: forks', anomaly: 'forks', link: 'failed-over' }, consequences: [ 'long-fork: forks' ], atNs: 7716309119
