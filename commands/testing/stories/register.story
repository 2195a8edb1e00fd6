invalid: not linearizable: key 1: stale read on n3: read → 1 began at 0.4698 s, but write 24 on n1 had been acknowledged 9 ms before
part       linearizable is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: cas, read, write succeeded after the last fault; 25 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'linearizable cas-register', checker: 'linearizable', atNs: 471492530, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 12, slowOperations: 91, leaderChanges: 2, termChanges: 2, memberChanges: 0, silentNodes: 0, dropped: 132 }
exercised  failovers: 1, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { cas: 28, read: 182, write: 68 }, nodes: { n1: 86, n2: 97, n3: 95 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; cas (owed); read (owed); write (owed)
not tried  restart: no node was restarted
load       durationMs: 5916, loadMs: 4000, ok: 200, fail: 26, info: 8, mismatch: 26, timeout: 2, unclear: 6, p99: 909.31, withTimeouts: { p50: 2.15, p90: 128.77, p99: 1027.58, p999: 2000, max: 2000, mean: 70.52, lowerBoundFrom: 2000 }
witness    checker: 'linearizable', anomaly: 'stale read', key: '1', atNs: 471492530
           cause: #0 n1 write 1 is ok
           suspect: #20 n1 read → 1 is ok (the first result with 1)
           named: #45 n1 write 24 is ok
           culprit: #48 n3 read → 1 is ok (cannot be linearized)
           named: #81 n1 read → 24 is ok (sees the write)
symptom    signature: 'linearizable cas-register', anomaly: 'stale read', key: '1', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 471492530, node: 'n3', key: '1', values: [ '24', '1' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '1', id: 'linearizable cas-register', signature: 'linearizable cas-register', atNs: 471492530, node: 'n3'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '2', id: 'linearizable cas-register, example 1', signature: 'linearizable cas-register', atNs: 546200809, node: 'n2'
link       kind: 'unlinked', faults: 1
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '14', id: 'linearizable cas-register, example 2', signature: 'linearizable cas-register', atNs: 2600685606, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 2511000000, fault: { faultId: 2, name: 'partition', variant: 'bridge' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable cas-register', anomaly: 'stale read', link: 'no-fault' }, consequences: [ 'linearizable cas-register' ], atNs: 471492530
