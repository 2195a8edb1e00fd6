not linearizable: key 7: stale read or lost write on n1: read → null began at 5.0000 s, but write 55 on n1 had been acknowledged 4 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 3.0000 s  kill fault: n3 killed; restarted at 3.200 s
✗  3. 5.0000 s  process 1: read → null on n1, ok after 4 ms; cannot be linearized

The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after one or more faults

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 5004000000, node: 'n1'
link       kind: 'unlinked', faults: 2
exposure   restart: 2500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'unlinked' }, atNs: 5004000000
