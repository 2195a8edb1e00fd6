not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.5000 s  n1 lost power; restarted at 2.700 s; this destroyed bytes that held the value 55
                - /data/next is gone; it had 4 bytes: 7=55
                - no sync of /data/next came between the write of 55 at 2.000 s and the power loss
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/next
✗  3. 3.0000 s  process 1: read → null on n1 (restarted at 2.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (power fault).
The value 55 was written to /data/log on n1 at 1.001 s; /data/next on n1 at 2.000 s.

cause  stale read or lost write, after a node was restarted (power fault)
debug  n1@1.999s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 2500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 2500000000, 'lost-writes': 2500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 3004000000
