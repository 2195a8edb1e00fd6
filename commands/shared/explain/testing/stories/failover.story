not linearizable: key 7: stale read or lost write on n2: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (leader in term 1), ok after 4 ms
   2. 1.0100 s  kill fault: n1 killed; restarted at 5.000 s
   3. 2.0000 s  n2 reports that it is leader in term 2
✗  4. 3.0000 s  process 1: read → null on n2 (leader in term 2), ok after 4 ms; cannot be linearized

The violation occurred after another node took over (kill fault).

cause  stale read or lost write, after another node took over (kill fault)

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n2'
link       kind: 'fault', relation: 'failed-over', node: 'n1', atNs: 1010000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
exposure   restart: 1010000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'failed-over' }, atNs: 3004000000
