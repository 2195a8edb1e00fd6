invalid: not strict-serializable, G-single-process: a cycle in which one transaction missed a write of the next, if process order counts (G-single-process: 1, G-single-realtime: 1, G-nonadjacent-realtime: 1); strong-read-committed, read-atomic and weaker levels hold
part       rw-register is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: txn succeeded after the last fault; 27 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'rw-register: G-single-process', checker: 'rw-register', atNs: 4163323870, status: 'violation', evidence: 'cycles'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 46, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 579 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { txn: 291 }, nodes: { n1: 129, n2: 71, n3: 91 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; txn (owed)
not tried  restart: no node was restarted
load       durationMs: 4152.53, loadMs: 4000, ok: 209, fail: 2, info: 14, unclear: 16, p99: 845.82
witness    checker: 'rw-register', anomaly: 'G-single-process', key: null, atNs: 4163323870
           culprit: #173 n2 T2 (read 3 9, read 4 23, write 9 1, write 4 24) is ok (must precede T3 (wr): T2 wrote 24 to 4, and T3 read it)
           culprit: #177 n2 T3 (read 4 24, write 2 30, write 3 26, read 3 26) is ok (must precede T4 (process): process 14 did T3 before T4)
           culprit: #187 n2 T4 (write 3 30, write 2 34) is ok (must precede T5 (wr): T4 wrote 30 to 3, and T5 read it)
           culprit: #193 n2 T5 (read 3 30, read 2 34) is ok (must precede T6 (process): process 14 did T5 before T6)
           culprit: #199 n2 T6 (write 4 28, write 3 32) is ok (must precede T7 (wr): T6 wrote 32 to 3, and T7 read it)
           culprit: #244 n2 T7 (read 3 32, write 3 33, read 4 30) is ok (must precede T8 (process): process 14 did T7 before T8)
           culprit: #264 n2 T8 (write 0 24, write 3 41) is ok (must precede T9 (wr): T8 wrote 41 to 3, and T9 read it)
           culprit: #274 n2 T9 (write 1 38, read 3 41) is ok (must precede T10 (process): process 11 did T9 before T10)
           culprit: #298 n2 T10 (write 18 1, write 1 42, read 2 59, read 0 41) is ok (must precede T11 (wr): T10 wrote 1 to 18, and T11 read it)
           suspect: #405 n2 txn [["w", 22, 1], ["w", 4, 42], ["w", 3, 55], ["r", 1, null]] is info
           suspect: #406 n2 txn [["r", 1, null], ["w", 2, 62], ["r", 0, null], ["r", 1, null]] is info
           culprit: #495 n1 T11 (read 18 1) is ok (must precede T12 (process): process 16 did T11 before T12)
           culprit: #507 n1 T12 (read 17 1) is ok (must precede T13 (process): process 16 did T12 before T13)
           culprit: #515 n1 T13 (read 14 1) is ok (must precede T14 (process): process 16 did T13 before T14)
           culprit: #527 n1 T14 (read 8 null) is ok (must precede T1 (process): process 16 did T14 before T1)
           culprit: #533 n1 T1 (read 9 null) is ok (must precede T2 (rw): T1 read 9 as null, before T2 wrote 1)
           fault 1: during
           fault 2: during
           fault 3: between
symptom    signature: 'rw-register: G-single-process', anomaly: 'G-single-process', key: null, node: null, role: null, faultIds: [ 1, 2, 3 ], uncertain: 0, suspects: 2
focus      atNs: 4163323870, node: 'n1', key: null, values: [ '1', '41', '32' ]
violation  kind: 'anomaly', checker: 'rw-register', anomaly: 'G-single-process', id: 'rw-register: G-single-process', signature: 'rw-register: G-single-process', atNs: 4163323870, firstAtNs: 856890998, node: 'n1'
link       kind: 'unlinked', faults: 4
violation  kind: 'anomaly', checker: 'rw-register', anomaly: 'G-single-realtime', id: 'rw-register: G-single-process, example 2', signature: 'rw-register: G-single-process', atNs: 856890998, node: 'n1'
link       kind: 'fault', relation: 'cut-off', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
violation  kind: 'anomaly', checker: 'rw-register', anomaly: 'G-nonadjacent-realtime', id: 'rw-register: G-single-process, example 1', signature: 'rw-register: G-single-process', atNs: 1814166483, node: 'n2'
link       kind: 'unlinked', faults: 2
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'G-single-process, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'rw-register: G-single-process', anomaly: 'G-single-process', link: 'unlinked' }, consequences: [ 'rw-register: G-single-process' ], atNs: 4163323870
