invalid: process 25 received 182 as revision 8 of key 0 at 3.138 s, but no watcher received the earlier change to 89, acknowledged at 1.281 s (lost: 14, disagreed: 337)
part       watch is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: change, watch succeeded after the last fault
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'watch: lost', checker: 'watch', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 44, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 633 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { change: 127, watch: 154 }, nodes: { n1: 153, n2: 52, n3: 76 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; change (owed); watch (owed)
not tried  restart: no node was restarted
load       durationMs: 5521.75, loadMs: 4000, ok: 231, fail: 0, info: 12, timeout: 1, unclear: 11, p99: 679.93, withTimeouts: { p50: 1.47, p90: 3.23, p99: 750.08, p999: 2001, max: 2001, mean: 42.34, lowerBoundFrom: 2001 }
witness    checker: 'watch', anomaly: 'lost', key: '0', atNs: 3138308489
           named: #172 n1 change 89 is ok
           suspect: #211 n1 change 105 is info
           suspect: #310 n2 change 151 is info
           named: #365 n3 change 182 is ok
           culprit: #369 n3 watch 7 → [[8, 182]] is ok
           fault 0: during
           fault 1: between
           fault 2: during
symptom    signature: 'watch: lost', anomaly: 'lost', key: '0', node: 'n3', role: null, faultIds: [ 0, 1, 2 ], uncertain: 0, suspects: 2
focus      atNs: 3138308489, node: 'n3', key: '0', values: [ '182', '89' ]
violation  kind: 'anomaly', checker: 'watch', anomaly: 'lost', key: '0', id: 'watch: lost', signature: 'watch: lost', atNs: 3138308489, firstAtNs: 1618342747, node: 'n3'
link       kind: 'unlinked', faults: 3
violation  kind: 'anomaly', checker: 'watch', anomaly: 'lost', key: '2', id: 'watch: lost, example 2', signature: 'watch: lost', atNs: 1618342747, node: 'n2'
link       kind: 'fault', relation: 'cut-off', node: 'n2', atNs: 1445000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'lost, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'watch: lost', anomaly: 'lost', link: 'unlinked' }, consequences: [ 'watch: lost' ], atNs: 3138308489
