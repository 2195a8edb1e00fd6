n1 exited with code 1

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms; lost
   2. 1.5000 s  n1 lost power; restarted at 1.700 s; this destroyed bytes that held the value 55
                - /data/log is gone; it had 4 bytes: 7=55
                - no sync of /data/log came between the write of 55 at 1.001 s and the power loss
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log
✗  3. 7.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized
   4. 7.0040 s  the replayed bug shows: key 7: lost write: read → null on n1 began at 7.0000 s, but
                write 55 on n1 had been acknowledged 6 s before
   5. 8.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms; also misses the
                write
✗  6. 9.0000 s  n1 exited with code 1. Its log:
                | too many clients

The replayed violation occurred after a power loss dropped the unsynced file /data/log.
The reported violation occurred after one or more faults.
The value 55 was written to /data/log on n1 at 1.001 s.
If the system exits like this by design, declare it with `expectedExits` in the system file, or with
--expected-exit.
Also invalid: linearizable: not linearizable: key 3: stale read on n1: read → 1 began at 0.3000 s,
but write 2 on n1 had been acknowledged 96 ms before; later, key 7: lost write

cause  stale read, before any fault
cause  lost write, after a power loss dropped the unsynced file /data/log
cause  a node crashed: too many clients, after one or more faults
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '3', id: 'linearizable register', signature: 'linearizable register', atNs: 304000000, node: 'n1'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '7', id: 'linearizable register, example 1', signature: 'linearizable register', atNs: 7004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'missing', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
violation  kind: 'crash', id: 'a node crashed: too many clients', signature: 'a node crashed: too many clients', atNs: 9000000000, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'no-fault' }, consequences: [ 'linearizable register' ], atNs: 304000000
bug        identity: { failure: 'a node crashed: too many clients' }, title: 'a node crashed: too many clients, after one or more faults', faultClasses: [ 'restart', 'lost-writes' ], atNs: 9000000000
