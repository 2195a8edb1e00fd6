not linearizable: key 7: stale read on n2: read → 54 began at 4.0000 s, but write 55 on n1 had been acknowledged 3 s before

   1. 0.5000 s  process 0: write 54 on n1, ok after 4 ms
   2. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   3. 3.0000 s  partition fault: n2 cut off; healed at 5.000 s
✗  4. 4.0000 s  process 1: read → 54 on n2 (target of the partition fault), ok after 4 ms;
                cannot be linearized
   5. 6.0000 s  process 1: read → 55 on n2, ok after 4 ms; sees the write

Evidence: read → 55 on n2 saw that write at 6.0040 s.

cause  stale read, after one or more faults

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 4004000000, node: 'n2'
link       kind: 'unlinked', faults: 1
exposure   'cut-or-pause': 3000000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'unlinked' }, atNs: 4004000000
