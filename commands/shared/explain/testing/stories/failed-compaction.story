not linearizable: key 7: stale read or lost write on n1: read → null began at 4.0000 s, but write 55 on n1 had been acknowledged 3 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.0000 s  n1 killed; restarted at 2.200 s; it is the node's first restart since 55 was last
                seen
   3. 3.1000 s  n1: creation of /data/table-2 failed with ENOSPC; this came between the last
                sighting of 55 and its loss
✗  4. 4.0000 s  process 1: read → null on n1 (restarted at 2.200 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (kill fault).

cause  stale read or lost write, after a node was restarted (kill fault)
call   on n1 at 3.100 s, the creation of /data/table-2 failed with ENOSPC
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 4004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 2000000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
exposure   'lost-writes': 3100000000, restart: 2000000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 4004000000
