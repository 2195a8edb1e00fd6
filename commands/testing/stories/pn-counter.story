invalid: process 0 read 38 at 23.910 s, but only 49 was possible (impossible sum: 3); diverged replicas: after 5 s without faults or updates, key undefined was still 38 on n1, n2 but 11 on n3
part       counter-bounds is invalid: process 0 read 38 at 23.910 s, but only 49 was possible (impossible sum: 3)
part       recovery is valid: add, read succeeded after the last fault
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'counter-bounds: outside', checker: 'counter-bounds', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { add: 117, read: 228 }, nodes: { n1: 115, n2: 115, n3: 115 }, idleNodes: []
tried      add (owed); read (owed)
not tried  faults: none were injected
load       durationMs: 4008.99, loadMs: 4000, ok: 225, fail: 0, info: 0, p99: 30.78
witness    checker: 'counter-bounds', anomaly: 'outside', key: null, atNs: 23909987212
           context: #446 n3 add -2 is ok
           context: #680 n3 read → 11 is ok
           culprit: #684 n1 read → 38 is ok
symptom    signature: 'counter-bounds: outside', anomaly: 'outside', key: null, node: 'n1', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 23909987212, node: 'n1', key: null, values: []
violation  kind: 'anomaly', checker: 'counter-bounds', anomaly: 'outside', id: 'counter-bounds: outside', signature: 'counter-bounds: outside', atNs: 23909987212, node: 'n1'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'outside, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'counter-bounds: outside', anomaly: 'outside', link: 'no-fault' }, atNs: 23909987212
