invalid: duplicate: identifier 25 was handed out twice: to process 6 at 0.562 s and to process 15 at 1.419 s (duplicated: 55)
part       unique-ids is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: generate succeeded after the last fault
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'unique-ids: duplicated', checker: 'unique-ids', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 26, slowOperations: 46, leaderChanges: 5, termChanges: 9, memberChanges: 0, silentNodes: 0, dropped: 592 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { generate: 230 }, nodes: { n1: 113, n2: 38, n3: 79 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; generate (owed)
not tried  restart: no node was restarted
load       durationMs: 4152.58, loadMs: 4000, ok: 229, fail: 0, info: 16, unclear: 16, p99: 882.17
witness    checker: 'unique-ids', anomaly: 'duplicate', key: null, atNs: 1419432453
           named: #51 n1 generate → 25 is ok
           suspect: #58 n2 generate is info
           suspect: #59 n3 generate is info
           culprit: #172 n3 generate → 25 is ok
           fault 0: during
symptom    signature: 'unique-ids: duplicated', anomaly: 'duplicate', key: null, node: 'n3', role: null, faultIds: [ 0 ], uncertain: 0, suspects: 2
focus      atNs: 1419432453, node: 'n3', key: null, values: []
violation  kind: 'anomaly', checker: 'unique-ids', anomaly: 'duplicate', id: 'unique-ids: duplicated', signature: 'unique-ids: duplicated', atNs: 1419432453, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'duplicate, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'unique-ids: duplicated', anomaly: 'duplicate', link: 'failed-over' }, atNs: 1419432453
