not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (restarted at 0.400 s), ok after 4 ms
   2. 1.5000 s  n1 lost power; restarted at 1.700 s; this destroyed bytes that held the value 55
                - /data/log-3 has 12 bytes instead of 16, and lost this from offset 12 on: 7=55
                - no sync of /data/log-3 came between the write of 55 at 1.001 s and the power loss
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log-3
   3. 2.5000 s  n1 lost power; restarted at 2.700 s; it is the last restart before the violation
✗  4. 3.0000 s  process 1: read → null on n1 (restarted at 2.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a power loss dropped unsynced bytes of /data/log-*.
The value 55 was written to /data/log-3 on n1 at 1.001 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after a power loss dropped unsynced bytes of /data/log-*
call   on n1 at 1.001 s, the write of 4 bytes at 12 to /data/log-3 was not durable when the power failed
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/log-3', pathPattern: '/data/log-*', node: 'n1', atNs: 1500000000, ambushedCall: 'append to /data/log-*', fault: { faultId: 1, name: 'power', variant: 'one' }
exposure   restart: 200000000, 'lost-writes': 1500000000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss', file: '/data/log-*' }, title: 'lost write, after a power loss dropped unsynced bytes of /data/log-*', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'power loss /data/log-*' }, atNs: 3004000000
