not linearizable: key 7: dirty read on n1: read → 55 ended at 2.0040 s, but that value comes only from write 55 on n1, which was reported as failed at 1.0040 s

   1. 1.0000 s  process 0: write 55 on n1 (target of the disk fault), reported as failed after 4 ms
                ("no space")
   2. 1.0010 s  n1: write to /data/log failed with ENOSPC; the node served an operation of the
                violation
✗  3. 2.0000 s  process 1: read → 55 on n1, ok after 4 ms; cannot be linearized

The violation occurred after the write to /data/log failed with ENOSPC.
The client reported the write as failed. If its error does not guarantee that the write had no
effect, the client must report it as indeterminate.

cause  dirty read, after the write to /data/log failed with ENOSPC
call   on n1 at 1.001 s, the write to /data/log failed with ENOSPC
debug  n1@1s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'dirty read', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 2004000000, node: 'n1'
link       kind: 'failed-call', verb: 'write to', path: '/data/log', error: 'ENOSPC', pathPattern: '/data/log', node: 'n1', atNs: 1001000000, fault: { faultId: 0, name: 'disk', variant: 'full' }
exposure   'lost-writes': 1001000000
bug        identity: { failure: 'linearizable register', anomaly: 'dirty read', after: 'failed-call', file: '/data/log', call: 'write to' }, title: 'dirty read, after the write to /data/log failed with ENOSPC', faultClasses: [ 'lost-writes' ], symptom: { failure: 'linearizable register', anomaly: 'dirty read', link: 'failed-call /data/log write to' }, atNs: 2004000000
