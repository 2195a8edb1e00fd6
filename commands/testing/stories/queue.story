invalid: lost or stuck: element 87 of key 4, enqueued by 2.960 s, never came out, although the queue was empty at 4.118 s (lost: 18); still so at the deadline (--settle)
part       total-queue is invalid: lost or stuck: element 87 of key 4, enqueued by 2.960 s, never came out, although the queue was empty at 4.118 s (lost: 18)
part       recovery is valid: dequeue, enqueue succeeded after the last fault
part       vacuity is valid: no faults were requested
finding    kind: 'anomaly', signature: 'total-queue: lost', checker: 'total-queue', status: 'violation', evidence: 'examples'
exercised  failovers: 0, restarts: 0, expectedExits: 0, operations: { dequeue: 276, enqueue: 119 }, nodes: { n1: 138, n2: 137, n3: 120 }, idleNodes: []
tried      dequeue (owed); enqueue (owed)
not tried  faults: none were injected
load       durationMs: 4018.43, loadMs: 4000, ok: 225, fail: 0, info: 0, p99: 32.62
witness    checker: 'total-queue', anomaly: 'lost or stuck', key: '4', atNs: 4118427354
           named: #322 n3 enqueue 87 is ok
           culprit: #476 n3 dequeue → null is ok
symptom    signature: 'total-queue: lost', anomaly: 'lost or stuck', key: '4', node: 'n3', role: null, faultIds: [], uncertain: 0, suspects: 0
focus      atNs: 4118427354, node: 'n3', key: '4', values: [ '87' ]
violation  kind: 'anomaly', checker: 'total-queue', anomaly: 'lost or stuck', key: '4', id: 'total-queue: lost', signature: 'total-queue: lost', atNs: 4118427354, firstAtNs: 2635732732, node: 'n3'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'lost or stuck, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'total-queue: lost', anomaly: 'lost or stuck', link: 'no-fault' }, atNs: 4118427354
