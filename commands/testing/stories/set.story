invalid: lost write: element 36 of key 4, added by 0.578 s, was missing from a read that began at 11.461 s (lost: 43)
part       set-full is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: add, read succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'set-full: lost', checker: 'set-full', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 17, slowOperations: 50, leaderChanges: 5, termChanges: 11, memberChanges: 0, silentNodes: 0, dropped: 641 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { add: 118, read: 144 }, nodes: { n1: 132, n2: 51, n3: 79 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; add (owed); read (owed)
not tried  restart: no node was restarted
load       durationMs: 4201.54, loadMs: 4000, ok: 230, fail: 0, info: 13, unclear: 13, p99: 832
witness    checker: 'set-full', anomaly: 'lost write', key: '4', atNs: 11464355138
           named: #70 n1 add 36 is ok
           cause: #329 n3 read → [7, 23, 25, 27, 95, 136, 163] is ok (the first of the reads that miss 36)
           culprit: #546 n3 read → [… 11 more, 186, 187, 190, 157, 209, 219, 236, 202] is ok
           fault 0: during
           fault 1: between
           fault 2: during
           fault 3: between
symptom    signature: 'set-full: lost', anomaly: 'lost write', key: '4', node: 'n3', role: null, faultIds: [ 0, 1, 2, 3 ], uncertain: 0, suspects: 0
focus      atNs: 11464355138, node: 'n3', key: '4', values: [ '36' ]
violation  kind: 'anomaly', checker: 'set-full', anomaly: 'lost write', key: '4', id: 'set-full: lost', signature: 'set-full: lost', atNs: 2868609729, firstAtNs: 1829186386, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'lost write, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'set-full: lost', anomaly: 'lost write', link: 'failed-over' }, atNs: 2868609729
