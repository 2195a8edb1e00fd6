invalid: not strict-serializable, G2-item: a cycle in which transactions missed writes of the next (G2-item: 6, G-single-process: 1); strong-read-committed, snapshot-isolation and weaker levels hold
part       rw-register is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: txn succeeded after the last fault; 29 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'rw-register: G2-item', checker: 'rw-register', atNs: 1383398134, status: 'violation', evidence: 'cycles'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 46, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 591 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { txn: 298 }, nodes: { n1: 127, n2: 69, n3: 102 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; txn (owed)
not tried  restart: no node was restarted
load       durationMs: 4153.07, loadMs: 4000, ok: 210, fail: 0, info: 20, unclear: 20, p99: 596.99
witness    checker: 'rw-register', anomaly: 'G2-item', key: null, atNs: 1383398134
           cause: #112 n1 txn [["r", 58, null], ["r", 59, null], ["r", 27, 1], ["w", 58, 1]] is ok
           culprit: #170 n1 T1 (read 84 null, read 85 null, read 58 1, write 84 1) is ok (must precede T2 (rw): T1 read 85 as null, before T2 wrote 1)
           culprit: #172 n3 T2 (read 84 null, read 85 null, read 26 1, write 85 1) is ok (must precede T1 (rw): T2 read 84 as null, before T1 wrote 1)
           fault 0: during
symptom    signature: 'rw-register: G2-item', anomaly: 'G2-item', key: null, node: null, role: null, faultIds: [ 0 ], uncertain: 0, suspects: 0
focus      atNs: 1383398134, node: 'n3', key: null, values: [ '1', '1', '1' ]
violation  kind: 'anomaly', checker: 'rw-register', anomaly: 'G2-item', id: 'rw-register: G2-item', signature: 'rw-register: G2-item', atNs: 1383398134, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'rw-register', anomaly: 'G-single-process', id: 'rw-register: G2-item, example 1', signature: 'rw-register: G2-item', atNs: 4158045579, node: 'n3'
link       kind: 'fault', relation: 'cut-off', node: 'n3', atNs: 2511000000, fault: { faultId: 2, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'G2-item, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'rw-register: G2-item', anomaly: 'G2-item', link: 'failed-over' }, consequences: [ 'rw-register: G2-item' ], atNs: 1383398134
