not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (target of the disk fault), ok after 4 ms
   2. 1.0005 s  n1: write to /data/log was cut short by a full disk; the write of 55, which goes to
                the same file, is in progress
   3. 2.0000 s  n1 killed; restarted at 2.200 s; it is the node's first restart since 55 was last
                seen
   4. 2.2010 s  n1 killed; restarted at 2.500 s; it is the last restart before the violation
   5. 2.5100 s  n1 (restarted at 2.500 s) itself resized /data/log from 6 to 0 bytes; after this,
                dtest finds 55 in none of its files (it cannot search encoded data)
✗  6. 3.0000 s  process 1: read → null on n1 (restarted at 2.500 s), ok after 4 ms;
                cannot be linearized

The violation occurred after the write to /data/log was cut short by a full disk.
The value 55 was written to /data/log on n1 at 1.001 s.

cause  stale read or lost write, after the write to /data/log was cut short by a full disk
call   on n1 at 1.0005 s, the write to /data/log was cut short by a full disk
debug  n1@0.999s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'failed-call', verb: 'write to', path: '/data/log', error: 'short', pathPattern: '/data/log', node: 'n1', atNs: 1000500000, fault: { faultId: 0, name: 'disk', variant: 'full' }
exposure   restart: 2000000000, 'lost-writes': 1000500000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'failed-call', file: '/data/log', call: 'write to' }, title: 'lost write, after the write to /data/log was cut short by a full disk', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'failed-call /data/log write to' }, atNs: 3004000000
