invalid: process 9 got the lock of key 2 at 4.593 s, but process 8 had held it since 3.151 s, and renewed it at 3.846 s (two holders: 3, tokens out of order: 1)
part       lock is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: acquire, guarded-write, release, renew-lease succeeded after the last fault
part       vacuity is unknown: no release ever succeeded (2 failed, 0 unknown); most common error: CASFAIL the value is not the expected one
finding    kind: 'anomaly', signature: 'lock: twoHolders', checker: 'lock', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 256, leaderChanges: 5, termChanges: 11, memberChanges: 0, silentNodes: 0, dropped: 575 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { acquire: 13, 'guarded-write': 9, release: 3, 'renew-lease': 28 }, nodes: { n1: 23, n2: 8, n3: 22 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; acquire (owed); guarded-write (owed); renew-lease (owed)
not tried  restart: no node was restarted
not tried  release (owed): it never succeeded; most common error: CASFAIL the value is not the expected one
load       durationMs: 4169.48, loadMs: 4000, ok: 44, fail: 133, info: 4, mismatch: 133, unclear: 4, p99: 1225.61
witness    checker: 'lock', anomaly: 'twoHolders', key: '2', atNs: 4592685385
           named: #305 n3 acquire {leaseMs: 1000} → 4 is ok
           cause: #362 n3 renew-lease {token: 5, leaseMs: 1000} → 6 is ok
           culprit: #421 n1 acquire {leaseMs: 1000} → 5 is ok
           fault 2: during
           fault 3: during
symptom    signature: 'lock: twoHolders', anomaly: 'twoHolders', key: '2', node: 'n1', role: null, faultIds: [ 2, 3 ], uncertain: 0, suspects: 0
focus      atNs: 4592685385, node: 'n1', key: '2', values: []
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '2', id: 'lock: twoHolders', signature: 'lock: twoHolders', atNs: 4592685385, firstAtNs: 1351821765, node: 'n1'
link       kind: 'fault', relation: 'failed-over', node: 'n3', atNs: 2511000000, fault: { faultId: 2, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'lock', anomaly: 'twoHolders', key: '1', id: 'lock: twoHolders, example 1', signature: 'lock: twoHolders', atNs: 1351821765, node: 'n2'
link       kind: 'unlinked', faults: 1
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'twoHolders, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'lock: twoHolders', anomaly: 'twoHolders', link: 'failed-over' }, consequences: [ 'lock: twoHolders' ], atNs: 4592685385
