not linearizable: key 7: stale read or lost write on n1: read → null began at 2.0000 s, but write 55 on n1 had been acknowledged 996 ms before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 1.5000 s  n1 killed; restarted at 1.700 s; it is the node's first restart since 55 was last
                seen
   3. 1.8000 s  an excerpt from the log of n1:
                | 1.8000 | ERROR recovery skipped a record
✗  4. 2.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (kill fault).

cause  stale read or lost write, after a node was restarted (kill fault)
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
exposure   restart: 1500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 2004000000
