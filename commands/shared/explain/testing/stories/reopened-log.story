not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (restarted at 0.400 s), ok after 4 ms
   2. 1.5000 s  n1 lost power; restarted at 1.700 s; this destroyed bytes that held the value 55
                - /data/log has 0 bytes instead of 4, and lost this from offset 0 on: 7=55
                - no sync of /data/log came between the write of 55 at 1.001 s and the power loss
                - the writing process had opened the file with O_APPEND but without O_SYNC or
                  O_DSYNC, whereas an earlier process had opened it with O_DSYNC
                - the last calls of n1 on the damaged files: (a new process starts); created
                  /data/log.new; opened /data/log.new for writing, O_DSYNC; renamed /data/log.new to
                  /data/log; (a new process starts); opened /data/log for writing, O_APPEND; wrote
                  to /data/log
✗  3. 3.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a power loss dropped unsynced bytes of /data/log.
The value 55 was written to /data/log on n1 at 1.001 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after a power loss dropped unsynced bytes of /data/log
call   on n1 at 1.001 s, the write of 4 bytes at 0 to /data/log was not durable when the power failed
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 1, name: 'power', variant: 'one' }
exposure   restart: 200000000, 'lost-writes': 1500000000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss', file: '/data/log' }, title: 'lost write, after a power loss dropped unsynced bytes of /data/log', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'power loss /data/log' }, atNs: 3004000000
