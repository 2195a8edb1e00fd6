not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but read → 55 on n1 had returned 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (target of the power fault), indeterminate after 3 ms
                ("socket hang up")
   2. 1.0010 s  process 1: read → 55 on n1 (target of the power fault), ok after 2 ms
   3. 1.0020 s  n1 lost power (right after it replied to a client with under 128 bytes); restarted
                at 1.002 s; the write of 55 was still in progress
   4. 1.5000 s  n1 lost power (right after it replied to a client with under 128 bytes); restarted
                at 1.500 s; it is the node's first restart since 55 was last seen
                - dtest found no connection between the lost value and the files that this damaged
                  (/data/pid)
✗  5. 3.0000 s  process 1: read → null on n1 (restarted at 1.500 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (power fault).
The value 55 was read, but its write was never acknowledged.

cause  stale read or lost write, after a node was restarted (power fault)
debug  n1@1.099s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'after-sending' }
exposure   restart: 1002000000, 'lost-writes': 1500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 3004000000
