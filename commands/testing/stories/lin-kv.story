invalid: not linearizable: key 2: stale read or lost write on n3: read → null began at 1.9823 s, but write 123 on n3 had been acknowledged 112 ms before
part       linearizable is invalid
part       recovery is valid: cas, read, write succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', cause: 'linearizable cas-register', atNs: 2002297942, status: 'violation'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { cas: 35, read: 136, write: 78 }, nodes: { n1: 85, n2: 83, n3: 81 }, idleNodes: []
tried      cas (owed); read (owed); write (owed)
not tried  faults: none were injected
load       durationMs: 4017.97, loadMs: 4000, ok: 219, fail: 15, info: 0, mismatch: 15, p99: 37.73
witness    checker: 'linearizable', anomaly: 'not linearizable', key: '2', atNs: 2002297942
           named: #243 n3 write 123 is ok
           culprit: #250 n3 read → null is ok (cannot be linearized)
symptom    signature: 'linearizable cas-register', anomaly: 'not linearizable', key: '2', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2002297942, node: 'n3', key: '2', values: [ '123' ]
bug        identity: { failure: 'linearizable cas-register', after: 'unexplained' }, title: 'the history is not linearizable as cas-register'
