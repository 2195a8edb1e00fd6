not linearizable: key 7: stale read or lost write on n1: read → null began at 4.0000 s, but write 55 on n1 had been acknowledged 3 s before

The fault that triggers the failure came at 3.100 s: on n1, the creation of /data/table-2 met a full
disk, by the disk:full fault.
dtest has repeated the seed with fewer faults, in 4 runs: the seed fails if the faults end after
this one, and does not if they end before it. An earlier fault may have done the damage that this
one exposes.

On n1 at 3.100 s, the creation of /data/table-2 failed with ENOSPC:
    files.f1 (files.go:1)
    files.f2 (files.go:2)
    …
    main.compact (store.go:40)

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.0000 s  n1 killed; restarted at 2.200 s; it is the node's first restart since 55 was last
                seen
   3. 3.1000 s  n1: creation of /data/table-2 failed with ENOSPC; this fault triggers the failure
✗  4. 4.0000 s  process 1: read → null on n1 (restarted at 2.200 s), ok after 4 ms;
                cannot be linearized

cause  stale read or lost write, after a node was restarted (kill fault)
call   on n1 at 3.100 s, the creation of /data/table-2 failed with ENOSPC
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 4004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 2000000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
exposure   'lost-writes': 3100000000, restart: 2000000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 4004000000
