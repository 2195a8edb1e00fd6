invalid: not linearizable: key 2: stale read or lost write on n3: read → null began at 1.9823 s, but write 123 on n3 had been acknowledged 112 ms before
part       linearizable is invalid
part       recovery is valid: cas, read, write succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'linearizable cas-register', checker: 'linearizable', atNs: 2002297942, status: 'violation', evidence: 'counterexamples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { cas: 35, read: 136, write: 78 }, nodes: { n1: 85, n2: 83, n3: 81 }, idleNodes: []
tried      cas (owed); read (owed); write (owed)
not tried  faults: none were injected
load       durationMs: 4017.97, loadMs: 4000, ok: 219, fail: 15, info: 0, mismatch: 15, p99: 37.73
witness    checker: 'linearizable', anomaly: 'not linearizable', key: '2', atNs: 2002297942
           named: #243 n3 write 123 is ok
           culprit: #250 n3 read → null is ok (cannot be linearized)
symptom    signature: 'linearizable cas-register', anomaly: 'not linearizable', key: '2', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2002297942, node: 'n3', key: '2', values: [ '123' ]
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '2', id: 'linearizable cas-register', signature: 'linearizable cas-register', atNs: 2002297942, node: 'n3'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '3', id: 'linearizable cas-register, example 4', signature: 'linearizable cas-register', atNs: 3755116456, node: 'n2'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable cas-register', anomaly: 'stale read or lost write', link: 'no-fault' }, consequences: [ 'linearizable cas-register' ], atNs: 2002297942
