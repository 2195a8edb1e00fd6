invalid: not linearizable: key 2: stale read on n3: read → 86 began at 2.8286 s, but write 93 on n3 had been acknowledged 36 ms before; diverged replicas: after 5 s without faults or updates, key 22 was still 173 on n1, n2 but null on n3
part       linearizable is invalid: not linearizable: key 2: stale read on n3: read → 86 began at 2.8286 s, but write 93 on n3 had been acknowledged 36 ms before
part       recovery is valid: read, write succeeded after the last fault; 23 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 3 of 3
finding    kind: 'anomaly', signature: 'linearizable register', checker: 'linearizable', atNs: 2848625000, status: 'violation', evidence: 'counterexamples'
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 131 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 221, write: 92 }, nodes: { n1: 105, n2: 104, n3: 104 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 5983.68, loadMs: 5983.68, ok: 172, fail: 0, info: 0, p99: 25.2
witness    checker: 'linearizable', anomaly: 'stale read', key: '2', atNs: 2848625000
           cause: #172 n2 write 86 is ok
           suspect: #184 n2 read → 86 is ok (the first result with 86)
           named: #186 n3 write 93 is ok
           culprit: #194 n3 read → 86 is ok (cannot be linearized)
           named: #196 n1 read → 93 is ok (sees the write)
           fault 0: during
symptom    signature: 'linearizable register', anomaly: 'stale read', key: '2', node: 'n3', role: null, faultIds: [ 0 ], uncertain: 0, suspects: 0
focus      atNs: 2848625000, node: 'n3', key: '2', values: [ '93', '86' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '2', id: 'linearizable register', signature: 'linearizable register', atNs: 2848625000, node: 'n3'
link       kind: 'fault', relation: 'cut-off', node: 'n3', atNs: 1044000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-one' }
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '1', id: 'linearizable register, example 1', signature: 'linearizable register', atNs: 3095204070, node: 'n3'
link       kind: 'unlinked', faults: 2
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '14', id: 'linearizable register, example 3', signature: 'linearizable register', atNs: 6268924042, node: 'n3'
link       kind: 'fault', relation: 'source-disrupted', node: 'n1', atNs: 2891000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-one' }
exposure   'cut-or-pause': 1044000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'cut-off' }, consequences: [ 'linearizable register' ], atNs: 2848625000
