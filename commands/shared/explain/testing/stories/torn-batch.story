not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.5000 s  n1 lost power; restarted at 2.700 s; it is the node's first restart since 55 was
                last seen
                - /data/log has 5 bytes instead of 9, and lost this from offset 5 on: 8=56
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log
✗  3. 3.0000 s  process 1: read → null on n1 (restarted at 2.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a power loss dropped unsynced bytes of /data/log.
The value 55 was written to /data/log on n1 at 1.001 s.

cause  stale read or lost write, after a power loss dropped unsynced bytes of /data/log
call   on n1 at 1.001 s, the write of 9 bytes at 0 to /data/log was not durable when the power failed
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 2500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 2500000000, 'lost-writes': 2500000000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss', file: '/data/log' }, title: 'lost write, after a power loss dropped unsynced bytes of /data/log', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'power loss /data/log' }, atNs: 3004000000
