invalid: process 3 got the lock of key 0 at 2.062 s, but process 7 had held it since 1.748 s (two holders: 4, tokens out of order: 15, stale writes: 2)
part       lock is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: acquire, guarded-write, release succeeded after the last fault
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'lock: twoHolders', checker: 'lock', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 114, leaderChanges: 5, termChanges: 7, memberChanges: 0, silentNodes: 0, dropped: 694 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { acquire: 34, 'guarded-write': 36, release: 26 }, nodes: { n1: 59, n2: 14, n3: 23 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; acquire (owed); guarded-write (owed); release (owed)
not tried  restart: no node was restarted
load       durationMs: 4192.03, loadMs: 4000, ok: 88, fail: 128, info: 5, mismatch: 128, unclear: 5, p99: 853.13
witness    checker: 'lock', anomaly: 'twoHolders', key: '0', atNs: 2061833219
           suspect: #180 n3 release 2 is info
           named: #195 n2 acquire {leaseMs: 1000} → 3 is ok
           culprit: #235 n1 acquire {leaseMs: 1000} → 3 is ok
           named: #237 n2 release 3 is ok
           fault 1: during
symptom    signature: 'lock: twoHolders', anomaly: 'twoHolders', key: '0', node: 'n1', role: null, faultIds: [ 1 ], uncertain: 0, suspects: 1
focus      atNs: 2061833219, node: 'n1', key: '0', values: [ '3' ]
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '0', id: 'lock: twoHolders', signature: 'lock: twoHolders', atNs: 2061833219, node: 'n1'
link       kind: 'fault', relation: 'failed-over', node: 'n2', atNs: 1445000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '0', id: 'lock: twoHolders, example 1', signature: 'lock: twoHolders', atNs: 2219218681, node: 'n2'
link       kind: 'fault', relation: 'cut-off', node: 'n2', atNs: 1445000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '1', id: 'lock: twoHolders, example 2', signature: 'lock: twoHolders', atNs: 3368026789, node: 'n2'
link       kind: 'unlinked', faults: 3
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '1', id: 'lock: twoHolders, example 3', signature: 'lock: twoHolders', atNs: 3380050545, node: 'n2'
link       kind: 'fault', relation: 'source-disrupted', node: 'n3', atNs: 2511000000, fault: { faultId: 2, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'twoHolders, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'lock: twoHolders', anomaly: 'twoHolders', link: 'failed-over' }, consequences: [ 'lock: twoHolders' ], atNs: 2061833219
