invalid: from the members n1, n2, n3, n4, n5 to n1, n2, n3, n4, 36 of 45 keys moved between members that stayed (needless moves: 2)
part       placement is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: locate succeeded after the last fault
part       vacuity is valid: faults that had an effect: membership 4 of 4
finding    kind: 'anomaly', signature: 'placement: moved', checker: 'placement', status: 'violation', evidence: 'examples'
fault      fault: 'membership', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 13, memberChanges: 0, silentNodes: 0, dropped: 66 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { locate: 530 }, nodes: { n1: 106, n2: 108, n3: 107, n4: 105, n5: 104 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      membership; locate (owed)
not tried  restart: no node was restarted
not tried  partition: not among the faults that ran
load       durationMs: 3954.71, loadMs: 3954.71, ok: 229, fail: 0, info: 0, p99: 2.71
witness    checker: 'placement', anomaly: 'moved', key: null, atNs: null
           fault 1: before
           fault 2: before
           fault 3: before
symptom    signature: 'placement: moved', anomaly: 'moved', key: null, node: null, role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 3993420586, node: 'n2', values: []
violation  kind: 'anomaly', checker: 'placement', anomaly: 'moved', id: 'placement: moved', signature: 'placement: moved', atNs: null
link       kind: 'unlinked', faults: 4
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'moved, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'placement: moved', anomaly: 'moved', link: 'unlinked' }
