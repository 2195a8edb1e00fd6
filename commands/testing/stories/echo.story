invalid: process 2 sent "Please echo 409941" and got "something else" back at 2.035 s (changed: 35)
part       echo is invalid
part       recovery is valid: echo succeeded after the last fault
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'echo: changed', checker: 'echo', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { echo: 229 }, nodes: { n1: 77, n2: 76, n3: 76 }, idleNodes: []
tried      echo (owed)
not tried  faults: none were injected
load       durationMs: 3973.51, loadMs: 3973.51, ok: 229, fail: 0, info: 0, p99: 33.79
witness    checker: 'echo', anomaly: 'changed', key: null, atNs: 2035048301
           context: #247 n2 echo "Please echo 761289" is ok
           culprit: #250 n3 echo "Please echo 409941" → "something else" is ok
symptom    signature: 'echo: changed', anomaly: 'changed', key: null, node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 2035048301, node: 'n3', key: null, values: []
violation  kind: 'anomaly', checker: 'echo', anomaly: 'changed', id: 'echo: changed', signature: 'echo: changed', atNs: 2035048301, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'changed, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'echo: changed', anomaly: 'changed', link: 'no-fault' }, atNs: 2035048301
