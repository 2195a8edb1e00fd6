not linearizable: key 7: stale read on n2: read → 54 began at 2.0010 s, but write 55 on n1 had been acknowledged 997 ms before

The fault that triggers the failure came at 0.300 s, while n1 was the leader: n1 cut off (after n1
sent under 64 bytes), by the ambush:isolate fault.
dtest has repeated the seed with fewer faults, in 5 runs: the seed fails if the faults end after
this one, and shows only another bug (an outage) if they end before it. An earlier fault may have
done the damage that this one exposes.

   1. 0.3000 s  n1 cut off (after n1 sent under 64 bytes), by the ambush:isolate fault; this fault
                triggers the failure
   2. 0.5000 s  process 0: write 54 on n1, ok after 4 ms
   3. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
✗  4. 2.0010 s  process 1: read → 54 on n2, ok after 4 ms; cannot be linearized
   5. 3.0000 s  process 1: read → 55 on n2, ok after 4 ms; sees the write

Evidence: read → 55 on n2 saw that write at 3.0040 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read, at a node that was paused (pause fault)

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2005000000, node: 'n2'
link       kind: 'fault', relation: 'paused', node: 'n2', atNs: 900000000, fault: { faultId: 0, name: 'pause', variant: 'one' }
exposure   'cut-or-pause': 200000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'paused' }, atNs: 2005000000
