not linearizable: key 7: stale read on n2: read → 54 began at 2.0010 s, but write 55 on n1 had been acknowledged 997 ms before

In a shorter run with another violation, the seed also fails without any fault.
dtest has repeated the seed with fewer faults, in 2 runs.

   1. 0.5000 s  process 0: write 54 on n1, ok after 4 ms
   2. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
✗  3. 2.0010 s  process 1: read → 54 on n2, ok after 4 ms; cannot be linearized
   4. 3.0000 s  process 1: read → 55 on n2, ok after 4 ms; sees the write

The steps are those of the saved run. The run without faults shows the failure differently: key 3:
stale read on n3.
Evidence: read → 55 on n2 saw that write at 3.0040 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read, at a node that was paused (pause fault)

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2005000000, node: 'n2'
link       kind: 'fault', relation: 'paused', node: 'n2', atNs: 900000000, fault: { faultId: 0, name: 'pause', variant: 'one' }
exposure   'cut-or-pause': 900000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'paused' }, atNs: 2005000000
