not linearizable: key 7: stale read on n2: read → 54 began at 2.0000 s, but write 55 on n1 had been acknowledged 996 ms before

   1. 0.5000 s  process 0: write 54 on n1, ok after 4 ms
   2. 0.9000 s  partition fault: n2 cut off; healed at 3.000 s
   3. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
✗  4. 2.0000 s  process 1: read → 54 on n2 (target of the partition fault), ok after 4 ms;
                cannot be linearized
   5. 4.0000 s  process 1: read → 55 on n2, ok after 4 ms; sees the write

The violation occurred at a node that was cut off (partition fault).
Evidence: read → 55 on n2 saw that write at 4.0040 s.
The system knows key 7 as 4007.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read, at a node that was cut off (partition fault)

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2004000000, node: 'n2'
link       kind: 'fault', relation: 'cut-off', node: 'n2', atNs: 900000000, fault: { faultId: 1, name: 'partition', variant: 'isolate-one' }
exposure   'cut-or-pause': 900000000, restart: 100000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'cut-off' }, atNs: 2004000000
