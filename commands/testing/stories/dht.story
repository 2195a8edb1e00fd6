invalid: n2 got 50 of key 0 at 8.029 s, although the cluster was stable and n1 had got 82 (different results: 2)
part       dht is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is invalid: after a request to remove n8, no node acknowledged it within 60 s (last error of n8: UNDERWAY another change of members or of the leader is; try again later)
part       vacuity is valid: faults that had an effect: kill 1 of 1, membership 1 of 1
finding    kind: 'anomaly', signature: 'dht: different', checker: 'dht', status: 'violation', evidence: 'examples'
finding    kind: 'anomaly', signature: 'recovery: the healed and idle cluster failed a probe', checker: 'recovery', status: 'violation', evidence: 'statement'
fault      fault: 'kill', injected: 1, failed: 0, effective: 1, effects: { errors: 10, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 1, dropped: 5 }
fault      fault: 'membership', injected: 1, failed: 0, effective: 1, effects: { errors: 10, slowOperations: 24, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 418 }
exercised  failovers: 0, restarts: 1, expectedExits: 0, operations: { get: 94, lookup: 66, put: 36 }, nodes: { n1: 24, n2: 38, n3: 24, n4: 16, n5: 24, n6: 27, n7: 25, n8: 18 }, idleNodes: [ { node: 'n4', unserved: [ 'writes' ], error: 'no connection to n4: connection refused' } ], longestRecovery: { minMs: 0 }
tried      kill; membership; get (owed); lookup (owed); put (owed)
not tried  partition: not among the faults that ran
not tried  power loss: a kill keeps unsynced writes; --nemesis power finds a missing fsync
load       durationMs: 4613.53, loadMs: 4000, ok: 62, fail: 13, info: 7, unreachable: 9, timeout: 10, disconnected: 1, p99: 3322.9, withTimeouts: { p50: 316.42, p90: 2957.31, p99: 3322.9, p999: 3322.9, max: 3322.9, mean: 1007.9, lowerBoundFrom: 2000 }
witness    checker: 'dht', anomaly: 'different', key: '0', atNs: 8028740090
           cause: #92 n6 put 50 is ok
           suspect: #134 n3 get → 50 is ok (the first result with 50)
           named: #281 n1 get "at rest" → 82 is ok
           culprit: #287 n2 get "at rest" → 50 is ok
           fault 0: during
           fault 1: between
symptom    signature: 'dht: different', anomaly: 'different', key: '0', node: 'n2', role: null, faultIds: [ 0, 1 ], uncertain: 0, suspects: 0
focus      atNs: 8028740090, node: 'n2', key: '0', values: [ '50' ]
violation  kind: 'anomaly', checker: 'dht', anomaly: 'different', key: '0', id: 'dht: different', signature: 'dht: different', atNs: 8028740090, node: 'n2'
link       kind: 'unlinked', faults: 2
violation  kind: 'anomaly', checker: 'recovery', anomaly: 'recovery violation', id: 'recovery: the healed and idle cluster failed a probe', signature: 'recovery: the healed and idle cluster failed a probe', atNs: null
link       kind: 'unlinked', faults: 2
exposure   'cut-or-pause': 1300000000, restart: 337000000
bug        identity: { failure: 'wrong result' }, title: 'different, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'cut-or-pause' ], symptom: { failure: 'dht: different', anomaly: 'different', link: 'unlinked' }, consequences: [ 'recovery: the healed and idle cluster failed a probe' ], atNs: 8028740090
