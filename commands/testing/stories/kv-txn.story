invalid: the read-entries of key 3 by process 2 at 2.140 s did not find "abb", which was present (missing: 31, outdated: 4)
part       scans is invalid
part       recovery is valid: read-entries, txn-with-deletes succeeded after the last fault; 5 keys were read on n1, n2, n3
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'scans: missing', checker: 'scans', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { 'read-entries': 146, 'txn-with-deletes': 111 }, nodes: { n1: 86, n2: 86, n3: 85 }, idleNodes: []
tried      read-entries (owed); txn-with-deletes (owed)
not tried  faults: none were injected
load       durationMs: 4015.02, loadMs: 4000, ok: 227, fail: 0, info: 0, p99: 31.26
witness    checker: 'scans', anomaly: 'missing', key: '3', atNs: 2139661177
           named: #37 n2 txn-with-deletes [["r", "a", null], ["w", "a", 81], ["d", "abb", null]] is ok
           named: #60 n1 txn-with-deletes [["d", "abb", null], ["d", "abb", null], ["w", "abb", 126]] is ok
           named: #102 n1 txn-with-deletes [["w", "b", 208], ["d", "abb", null], ["d", "abb", null]] is ok
           named: #138 n1 txn-with-deletes [["w", "abb", 280], ["w", "f", 281], ["r", "abb", null]] → [["w", "abb", 280], ["w", "f", 281], ["r", "abb", 280]] is ok
           culprit: #243 n3 read-entries → [["a", 470]] is ok
symptom    signature: 'scans: missing', anomaly: 'missing', key: '3', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2139661177, node: 'n3', key: '3', values: []
violation  kind: 'anomaly', checker: 'scans', anomaly: 'missing', key: '3', id: 'scans: missing', signature: 'scans: missing', atNs: 2139661177, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'missing, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'scans: missing', anomaly: 'missing', link: 'no-fault' }, atNs: 2139661177
