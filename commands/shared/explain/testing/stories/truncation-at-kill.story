not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 1.5004 s  n1 itself resized /data/state from 4 to 0 bytes; after this, dtest finds 55 in none
                of its files (it cannot search encoded data)
   3. 1.5004 s  n1 killed (right after it resized /data/state); restarted at 1.5004 s; it is the
                node's first restart since 55 was last seen
✗  4. 3.0000 s  process 1: read → null on n1 (restarted at 1.5004 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (ambush fault).
The value 55 was written to /data/state on n1 at 1.001 s.

cause  stale read or lost write, after a node was restarted (ambush fault)
call   on n1 at 1.5004 s, the resizing of /data/state to 0 bytes removed the last copy of the value that dtest can find
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 1500400000, fault: { faultId: 0, name: 'ambush', variant: 'kill' }
exposure   restart: 1500400000, 'cut-or-pause': 1400000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'cut-or-pause' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 3004000000
