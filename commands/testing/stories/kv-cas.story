invalid: not linearizable: key 1: stale read on n3: read → 1 began at 0.4698 s, but write 24 on n1 had been acknowledged 9 ms before
part       linearizable is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: cas, delete, read, write succeeded after the last fault; 21 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'linearizable kv', checker: 'linearizable', atNs: 471492530, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 12, slowOperations: 91, leaderChanges: 2, termChanges: 2, memberChanges: 0, silentNodes: 0, dropped: 132 }
exercised  failovers: 1, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { cas: 18, delete: 31, read: 172, write: 48 }, nodes: { n1: 85, n2: 93, n3: 91 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; cas (owed); delete (owed); read (owed); write (owed)
not tried  restart: no node was restarted
load       durationMs: 5916, loadMs: 4000, ok: 199, fail: 27, info: 8, mismatch: 27, timeout: 2, unclear: 6, p99: 900.1, withTimeouts: { p50: 2.19, p90: 120.32, p99: 909.31, p999: 2000, max: 2000, mean: 66.19, lowerBoundFrom: 2000 }
witness    checker: 'linearizable', anomaly: 'stale read', key: '1', atNs: 471492530
           cause: #0 n1 write 1 is ok
           suspect: #20 n1 read → 1 is ok (the first result with 1)
           named: #45 n1 write 24 is ok
           culprit: #48 n3 read → 1 is ok (cannot be linearized)
           named: #81 n1 read → 24 is ok (sees the write)
symptom    signature: 'linearizable kv', anomaly: 'stale read', key: '1', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 471492530, node: 'n3', key: '1', values: [ '24', '1' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '1', id: 'linearizable kv', signature: 'linearizable kv', atNs: 471492530, node: 'n3'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '12', id: 'linearizable kv, example 1', signature: 'linearizable kv', atNs: 2600685606, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 2511000000, fault: { faultId: 2, name: 'partition', variant: 'bridge' }
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '5', id: 'linearizable kv, example 2', signature: 'linearizable kv', atNs: 2731174390, node: 'n1'
link       kind: 'unlinked', faults: 3
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '14', id: 'linearizable kv, example 3', signature: 'linearizable kv', atNs: 3482978472, node: 'n2'
link       kind: 'fault', relation: 'source-disrupted', node: 'n1', atNs: 3452000000, fault: { faultId: 3, name: 'partition', variant: 'majority' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable kv', anomaly: 'stale read', link: 'no-fault' }, consequences: [ 'linearizable kv' ], atNs: 471492530
