invalid: data loss: read of key 0 on n1 reported that data is gone, although a write had been acknowledged: gone
part       linearizable is valid: all 241 operations on 23 keys are linearizable as register; final reads confirmed 22 updates made near the 3 faults
part       data-loss is invalid
part       recovery is valid: read, write succeeded after the last fault; 23 keys were read on n1 (in part), n2 (in part), n3 (in part)
part       vacuity is valid: faults that had an effect: partition 3 of 3
finding    kind: 'anomaly', signature: 'data-loss: data loss: read of key # on a node reported that data is gone, although a write had been acknowledged: gone', checker: 'data-loss', status: 'violation', evidence: 'statement'
fault      fault: 'partition', injected: 3, failed: 0, effective: 3, effects: { errors: 0, slowOperations: 0, leaderChanges: 0, termChanges: 0, memberChanges: 0, silentNodes: 0, dropped: 131 }
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { read: 149, write: 92 }, nodes: { n1: 81, n2: 80, n3: 80 }, idleNodes: [], longestRecovery: { minMs: 0 }
tried      partition (owed); partition:isolate-one; read (owed); write (owed)
not tried  failover: not observable: no `leader` is reported, and the responses did not show one
not tried  restart: no node was restarted
load       durationMs: 5983.68, loadMs: 5983.68, ok: 172, fail: 0, info: 0, p99: 25.2
witness    checker: 'data-loss', anomaly: 'data loss', key: null, node: 'n1', atNs: 6508924042
           fault 0: before
           fault 1: before
           fault 2: before
symptom    signature: 'data-loss: data loss: read of key # on a node reported that data is gone, although a write had been acknowledged: gone', anomaly: 'data loss', key: null, node: 'n1', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 6508924042, node: 'n1', key: null, values: []
violation  kind: 'anomaly', checker: 'data-loss', anomaly: 'data loss', id: 'data-loss: data loss: read of key # on a node reported that data is gone, although a write had been acknowledged: gone', signature: 'data-loss: data loss: read of key # on a node reported that data is gone, although a write had been acknowledged: gone', atNs: 6508924042, node: 'n1'
link       kind: 'unlinked', faults: 3
exposure   'cut-or-pause': 1044000000
bug        identity: { failure: 'wrong result' }, title: 'data loss, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'data-loss: data loss: read of key # on a node reported that data is gone, although a write had been acknowledged: gone', anomaly: 'data loss', link: 'unlinked' }, atNs: 6508924042
