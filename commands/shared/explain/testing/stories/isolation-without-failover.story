not linearizable: key 7: stale read or lost write on n2: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 0.9000 s  partition fault: n1 cut off; n2 acknowledged a write; healed at 2.000 s
   2. 1.0000 s  process 0: write 55 on n1 (target of the partition fault), ok after 4 ms
✗  3. 3.0000 s  process 1: read → null on n2, ok after 4 ms; cannot be linearized

The violation occurred after a fault on the node that served the earlier operation (partition
fault).

cause  stale read or lost write, after a fault on the node that served the earlier operation (partition fault)

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n2'
link       kind: 'fault', relation: 'source-disrupted', node: 'n1', atNs: 900000000, fault: { faultId: 0, name: 'partition', variant: 'one' }
exposure   'cut-or-pause': 900000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'failed-over' }, atNs: 3004000000
