not linearizable: key 8: stale read or lost write on n1: read → null began at 2.0100 s, but write 56 on n1 had been acknowledged 906 ms before; later, key 7: lost write

The fault that triggers the failure came at 1.500 s: power cut on n1, by the power:one fault.
dtest has repeated the seed with fewer faults, in 2 runs: the seed fails if the faults end after
this one, and does not if they end before it. No fault came before it.

   1. 1.1000 s  process 0: write 56 on n1, ok after 4 ms
   2. 1.5000 s  n1 lost power; restarted at 1.700 s; this destroyed bytes that held the value 56;
                this fault triggers the failure
                - /data/log has 0 bytes instead of 8, and lost this from offset 0 on: 7=55 8=56
                - no sync of /data/log came between the write of 56 at 1.101 s and the power loss
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log
✗  3. 2.0100 s  process 2: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a power loss dropped unsynced bytes of /data/log.
At least 2 keys have a violation, including key 8, key 7.
The value 56 was written to /data/log on n1 at 1.101 s.

cause  stale read or lost write, after a power loss dropped unsynced bytes of /data/log
cause  lost write, after a power loss dropped unsynced bytes of /data/log
call   on n1 at 1.101 s, the write of 4 bytes at 4 to /data/log was not durable when the power failed
call   on n1 at 1.001 s, the write of 4 bytes at 0 to /data/log was not durable when the power failed
debug  n1@1.1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '8', id: 'linearizable register', signature: 'linearizable register', atNs: 2014000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '7', id: 'linearizable register, example 1', signature: 'linearizable register', atNs: 60004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss', file: '/data/log' }, title: 'lost write, after a power loss dropped unsynced bytes of /data/log', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'power loss /data/log' }, consequences: [ 'linearizable register' ], atNs: 2014000000
