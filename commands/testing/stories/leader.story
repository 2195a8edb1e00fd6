invalid: split brain: n1, n3 claimed to lead since 2.1 s, and still 34 s after all faults were healed (raise --settle if a former leader needs longer to step down; if they lead different shards, report `shard` in `leader`)
part       leader-election is invalid: split brain: 2 nodes claimed to lead in term 1: n1 at event 493, n3 at event 495 (same term: 1, lasting split brain: 1)
part       leader-election is invalid
part       baseline is valid: before any fault, a client could send leader
part       vacuity is unknown: 30 s after all faults were healed, the nodes still did not follow one leader (n1: leader, term 1, follows n1; n2: other, term 1, follows none; n3: leader, term 1, follows n3)
finding    kind: 'anomaly', signature: 'leader-election: sameTerm', checker: 'leader-election', status: 'violation', evidence: 'examples'
finding    kind: 'anomaly', signature: 'leader-election: split brain: nodes claimed to lead since # s, and still # s after all faults were healed', checker: 'leader-election', status: 'violation', evidence: 'statement'
exercised  failovers: 0, failoverEvidence: 'leader-reports', restarts: 0, expectedExits: 0, operations: { leader: 248 }, nodes: { n1: 83, n2: 83, n3: 82 }, idleNodes: []
tried      leader (owed); the comparison of terms
not tried  faults: none were injected
load       durationMs: 3980.75, loadMs: 3980.75, ok: 245, fail: 0, info: 0, p99: 0
witness    checker: 'leader-election', anomaly: 'sameTerm', key: null, atNs: 33980751556
           named: #490 n1 leader → [{term: 1}] is ok
           culprit: #492 n3 leader → [{term: 1}] is ok
symptom    signature: 'leader-election: sameTerm', anomaly: 'sameTerm', key: null, node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 33980751556, node: 'n3', key: null, values: []
violation  kind: 'anomaly', checker: 'leader-election', anomaly: 'leader-election violation', id: 'leader-election: split brain: nodes claimed to lead since # s, and still # s after all faults were healed', signature: 'leader-election: split brain: nodes claimed to lead since # s, and still # s after all faults were healed', atNs: 2100000000
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'leader-election', anomaly: 'sameTerm', id: 'leader-election: sameTerm', signature: 'leader-election: sameTerm', atNs: 33980751556, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'leader-election violation, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'leader-election: split brain: nodes claimed to lead since # s, and still # s after all faults were healed', anomaly: 'leader-election violation', link: 'no-fault' }, consequences: [ 'leader-election: sameTerm' ], atNs: 2100000000
