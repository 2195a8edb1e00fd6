invalid: offset 0 of 3 held 8, and 129 at 2.062 s (changed: 437)
part       kafka is invalid
part       recovery is valid: commit_offsets, list_committed_offsets, poll, send succeeded after the last fault
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'kafka: changed', checker: 'kafka', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { commit_offsets: 8, list_committed_offsets: 10, poll: 189, send: 138 }, nodes: { n1: 115, n2: 115, n3: 115 }, idleNodes: []
tried      commit_offsets (owed); list_committed_offsets (owed); poll (owed); send (owed)
not tried  faults: none were injected
load       durationMs: 4014.78, loadMs: 4000, ok: 243, fail: 0, info: 0, p99: 32.54
witness    checker: 'kafka', anomaly: 'changed', key: '3', atNs: 2061661206
           context: #246 n2 send 125 → 14 is ok
           culprit: #256 n3 send 129 → 0 is ok
symptom    signature: 'kafka: changed', anomaly: 'changed', key: '3', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2061661206, node: 'n3', key: '3', values: []
violation  kind: 'anomaly', checker: 'kafka', anomaly: 'changed', key: '3', id: 'kafka: changed', signature: 'kafka: changed', atNs: 2061661206, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'changed, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'kafka: changed', anomaly: 'changed', link: 'no-fault' }, atNs: 2061661206
