invalid: n1: lost write: element 71, added by 2.061 s, was missing from a read that began at 23.855 s (lost: 17); diverged replicas: after 5 s without faults or updates, key undefined was still [0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19… (315 characters) on n1, n2 but [71,74,81,82,85,87,89,93,100,105,107,109,111,112,114,116,117] on n3
part       set-full is invalid: n1: lost write: element 71, added by 2.061 s, was missing from a read that began at 23.855 s (lost: 17)
part       recovery is valid: add, read succeeded after the last fault
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'set-full: lost', checker: 'set-full', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { add: 121, read: 228 }, nodes: { n1: 117, n2: 116, n3: 116 }, idleNodes: []
tried      add (owed); read (owed)
not tried  faults: none were injected
load       durationMs: 3973.51, loadMs: 3973.51, ok: 229, fail: 0, info: 0, p99: 33.79
witness    checker: 'set-full', anomaly: 'lost write', key: null, atNs: 23874511240
           named: #255 n3 add 71 is ok
           cause: #276 n1 read → [… 68 more, 68, 69, 70, 72, 73, 75, 76, 77] is ok (the first of the reads that miss 71)
           culprit: #692 n1 read → [… 96 more, 106, 108, 110, 113, 115, 118, 119, 120] is ok
symptom    signature: 'set-full: lost', anomaly: 'lost write', key: null, node: 'n1', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 23874511240, node: 'n1', key: null, values: [ '71' ]
violation  kind: 'anomaly', checker: 'set-full', anomaly: 'lost write', id: 'set-full: lost', signature: 'set-full: lost', atNs: 2297513035, node: 'n1'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'lost write, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'set-full: lost', anomaly: 'lost write', link: 'no-fault' }, atNs: 2297513035
