not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (target of the disk fault), ok after 4 ms
   2. 1.0020 s  n1: fsync of /data/log failed with EIO; the data of this sync stays readable, but is
                not on the disk
   3. 2.5000 s  n1 lost power; restarted at 2.700 s; this destroyed bytes that held the value 55
                - /data/log lost what a failed sync had not saved, between the offsets 12 and 16:
                  7=55
✗  4. 3.0000 s  process 1: read → null on n1 (restarted at 2.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a failed sync of /data/log lost its data.
The value 55 was written to /data/log on n1 at 1.001 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after a failed sync of /data/log lost its data
call   on n1 at 1.002 s, the fsync of /data/log failed with EIO
debug  n1@1.001s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'damage', origin: 'failed sync', form: 'zeros', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 2500000000, fault: { faultId: 2, name: 'power', variant: 'one' }, afterFailedCall: { kind: 'failed-call', verb: 'fsync of', path: '/data/log', error: 'EIO', pathPattern: '/data/log', node: 'n1', atNs: 1002000000, fault: { faultId: 0, name: 'disk', variant: 'sync-error' } }
exposure   restart: 1500000000, 'lost-writes': 1002000000
bug        identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'failed sync', file: '/data/log', call: 'fsync of' }, title: 'lost write, after a failed sync of /data/log lost its data', faultClasses: [ 'restart', 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'failed sync /data/log fsync of' }, atNs: 3004000000
