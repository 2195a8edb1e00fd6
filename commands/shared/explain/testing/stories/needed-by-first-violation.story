n1 exited with code 1

For the first violation (key 7: stale read or lost write on n1: read → null began at 2.0000 s, but
write 55 on n1 had been acknowledged 996 ms before), the seed also fails without any fault, after
the final check has restarted its nodes.
dtest has repeated the seed with fewer faults, in 2 runs.

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 1.5000 s  n1 killed; restarted at 1.700 s; it is the node's first restart since 55 was last
                seen
✗  3. 2.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized
   4. 2.0040 s  the first thing that is known to be wrong: not linearizable: key 7: stale read or
                lost write on n1: read → null began at 2.0000 s, but write 55 on n1 had been
                acknowledged 996 ms before
✗  5. 4.0000 s  n1 exited with code 1. Its log:
                | too many clients

If the system exits like this by design, declare it with `expectedExits` in the system file, or with
--expected-exit.

cause  stale read or lost write, after a node was restarted (kill fault)
cause  a node crashed: too many clients, after one or more faults
debug  n1@2s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2004000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
violation  kind: 'crash', id: 'a node crashed: too many clients', signature: 'a node crashed: too many clients', atNs: 4000000000, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   restart: 1500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [ 'restart' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'restarted' }, atNs: 2004000000
bug        identity: { failure: 'a node crashed: too many clients' }, title: 'a node crashed: too many clients, after one or more faults', faultClasses: [ 'restart' ], atNs: 4000000000
