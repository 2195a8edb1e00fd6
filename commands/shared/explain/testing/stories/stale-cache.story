not linearizable: key 7: stale read on n1: read → 54 began at 1.1000 s, but write 55 on n1 had been acknowledged 96 ms before

   1. 0.1000 s  n1 killed; restarted at 0.200 s; it is the last restart before the violation
   2. 0.9000 s  process 0: write 54 on n1 (restarted at 0.200 s), ok after 4 ms
   3. 1.0000 s  process 0: write 55 on n1 (restarted at 0.200 s), ok after 4 ms
✗  4. 1.1000 s  process 1: read → 54 on n1 (restarted at 0.200 s), ok after 4 ms;
                cannot be linearized
   5. 1.2000 s  process 1: read → 55 on n1 (restarted at 0.200 s), ok after 4 ms; sees the write

Evidence: read → 55 on n1 saw that write at 1.2040 s.
The value 55 was written to /data/log on n1 at 1.001 s.
2 faults came before the violation, but dtest found no evidence that a fault caused it.
No fault had been active since 0.600 s.

cause  stale read, after one or more faults
debug  n1@1.1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 1104000000, node: 'n1'
link       kind: 'unlinked', faults: 2
exposure   'lost-writes': 500000000, restart: 100000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'unlinked' }, atNs: 1104000000
