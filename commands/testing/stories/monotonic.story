invalid: process 15 got 25 at 1.419 s, after process 9 had got 79 at 1.386 s (decrease across processes: 83)
part       monotonic is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: generate succeeded after the last fault
part       vacuity is valid: faults that had an effect: partition 4 of 4
finding    kind: 'anomaly', signature: 'monotonic: inRealTime', checker: 'monotonic', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 4, failed: 0, effective: 4, effects: { errors: 0, slowOperations: 46, leaderChanges: 5, termChanges: 10, memberChanges: 0, silentNodes: 0, dropped: 592 }
exercised  failovers: 3, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { generate: 238 }, nodes: { n1: 117, n2: 41, n3: 80 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; partition:isolate-leader; generate (owed)
not tried  restart: no node was restarted
load       durationMs: 4152.58, loadMs: 4000, ok: 229, fail: 0, info: 16, unclear: 16, p99: 882.17
witness    checker: 'monotonic', anomaly: 'inRealTime', key: null, atNs: 1419432453
           named: #168 n1 generate → 79 is ok
           culprit: #172 n3 generate → 25 is ok
           fault 0: during
symptom    signature: 'monotonic: inRealTime', anomaly: 'inRealTime', key: null, node: 'n3', role: null, faultIds: [ 0 ], uncertain: 0, suspects: 0
focus      atNs: 1419432453, node: 'n3', key: null, values: []
violation  kind: 'anomaly', checker: 'monotonic', anomaly: 'inRealTime', id: 'monotonic: inRealTime', signature: 'monotonic: inRealTime', atNs: 1419432453, node: 'n3'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 522000000, fault: { faultId: 0, name: 'partition', variant: 'isolate-leader' }
exposure   'cut-or-pause': 522000000
bug        identity: { failure: 'wrong result' }, title: 'inRealTime, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'monotonic: inRealTime', anomaly: 'inRealTime', link: 'failed-over' }, atNs: 1419432453
