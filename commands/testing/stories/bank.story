invalid: process 2 read a total of 509 at 0.196 s, but 500 was expected (wrong total: 83)
part       bank is invalid
part       liveness is valid: operations went on after all faults were healed
part       recovery is valid: read-accounts, transfer succeeded after the last fault; 1 key was read on n1, n3
part       vacuity is valid: faults that had an effect: partition 1 of 1, kill 2 of 2
finding    kind: 'anomaly', signature: 'bank: wrongTotal', checker: 'bank', status: 'violation', evidence: 'examples'
fault      fault: 'partition', injected: 1, failed: 0, effective: 1, effects: { errors: 0, slowOperations: 3, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 1, dropped: 48 }
fault      fault: 'kill', injected: 2, failed: 0, effective: 2, effects: { errors: 66, slowOperations: 13, leaderChanges: 1, termChanges: 1, memberChanges: 0, silentNodes: 2, dropped: 18 }
exercised  failovers: 1, failoverEvidence: 'leader-reports', restarts: 2, expectedExits: 0, operations: { 'open-accounts': 1, 'read-accounts': 84, transfer: 92 }, nodes: { n1: 44, n2: 14, n3: 119 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition; kill; open-accounts (owed); read-accounts (owed); transfer (owed)
not tried  isolating the leader: no partition cut it off
not tried  power loss: a kill keeps unsynced writes; --nemesis power finds a missing fsync
load       durationMs: 5980.34, loadMs: 4000, ok: 175, fail: 62, info: 6, unreachable: 55, timeout: 6, disconnected: 3, unclear: 4, p99: 654.85, withTimeouts: { p50: 10.85, p90: 82.5, p99: 2000.75, p999: 2000.75, max: 2000.75, mean: 94.37, lowerBoundFrom: 2000 }
witness    checker: 'bank', anomaly: 'wrongTotal', key: null, atNs: 196300376
           named: #12 n2 transfer {from: 3, to: 2, amount: 9} is info
           suspect: #14 n3 transfer {from: 1, to: 4, amount: 1} is info
           named: #16 n1 read-accounts → {0: 96, 1: 103, 2: 101, 3: 97, 4: 103} is ok
           named: #19 n2 transfer {from: 3, to: 1, amount: 9} is info
           culprit: #20 n3 read-accounts → {0: 96, 1: 112, 2: 101, 3: 97, 4: 103} is ok
symptom    signature: 'bank: wrongTotal', anomaly: 'wrongTotal', key: null, node: 'n3', role: null, faultIds: [], uncertain: 2, suspects: 1
focus      atNs: 196300376, node: 'n3', key: null, values: []
violation  kind: 'anomaly', checker: 'bank', anomaly: 'wrongTotal', id: 'bank: wrongTotal', signature: 'bank: wrongTotal', atNs: 196300376, node: 'n3'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'bank', anomaly: 'wrongTotal', id: 'bank: wrongTotal, example 7', signature: 'bank: wrongTotal', atNs: 1070484407, node: 'n3'
link       kind: 'unlinked', faults: 1
exposure   restart: 522000000, 'cut-or-pause': 1779000000
bug        identity: { failure: 'wrong result' }, title: 'wrongTotal, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'bank: wrongTotal', anomaly: 'wrongTotal', link: 'no-fault' }, consequences: [ 'bank: wrongTotal' ], atNs: 196300376
