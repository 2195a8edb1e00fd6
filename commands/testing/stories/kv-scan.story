invalid: the scan of key 1 by process 2 at 2.000 s did not find "a", which was present (missing: 33, outdated: 4)
part       scans is invalid
part       recovery is valid: put-entry, scan, txn-with-deletes succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'scans: missing', checker: 'scans', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { 'put-entry': 93, scan: 132, 'txn-with-deletes': 38 }, nodes: { n1: 88, n2: 88, n3: 87 }, idleNodes: []
tried      put-entry (owed); scan (owed); txn-with-deletes (owed)
not tried  faults: none were injected
load       durationMs: 3956.78, loadMs: 3956.78, ok: 233, fail: 0, info: 0, p99: 31.84
witness    checker: 'scans', anomaly: 'missing', key: '1', atNs: 2000206668
           named: #120 n2 put-entry ["a", 248] is ok
           culprit: #237 n3 scan {first: "a", last: "f"} → [] is ok
symptom    signature: 'scans: missing', anomaly: 'missing', key: '1', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2000206668, node: 'n3', key: '1', values: []
violation  kind: 'anomaly', checker: 'scans', anomaly: 'missing', key: '1', id: 'scans: missing', signature: 'scans: missing', atNs: 2000206668, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'missing, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'scans: missing', anomaly: 'missing', link: 'no-fault' }, atNs: 2000206668
