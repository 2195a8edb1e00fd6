n1 exited with code 2

   1. 1.0000 s  n1: write to /data/log failed with ENOSPC
   2. 1.5000 s  n1 killed; restarted at 1.700 s; the process that crashes is the next one to start
   3. 1.7200 s  n1 exited with code 2; restarted at 3.100 s; it is the first of the starts that fail
                | log not found
✗  4. 3.1200 s  n1 exited with code 2. Its log:
                | log not found

The violation occurred after the write to /data/log failed with ENOSPC.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  a node crashed: log not found, after the write to /data/log failed with ENOSPC
call   on n1 at 1.000 s, the write to /data/log failed with ENOSPC
debug  n1@0.999s

violation  kind: 'crash', id: 'a node crashed: log not found', signature: 'a node crashed: log not found', atNs: 3120000000, node: 'n1'
link       kind: 'failed-call', verb: 'write to', path: '/data/log', error: 'ENOSPC', pathPattern: '/data/log', node: 'n1', atNs: 1000000000, fault: { faultId: 0, name: 'disk', variant: 'full' }
exposure   restart: 1500000000, 'lost-writes': 1000000000
bug        identity: { failure: 'a node crashed: log not found', file: '/data/log' }, title: 'a node crashed: log not found, after the write to /data/log failed with ENOSPC', faultClasses: [ 'restart', 'lost-writes' ], atNs: 3120000000
