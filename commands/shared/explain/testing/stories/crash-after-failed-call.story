n1 exited with code 134

   1. 1.0000 s  n1: creation of /data/000012.sst failed with ENOSPC; this happened in the process
                that crashes
✗  2. 1.0001 s  n1 exited with code 134. Its log:
                | Assertion `file` failed

The violation occurred after the creation of /data/*.sst failed with ENOSPC.

cause  a node crashed: Assertion `file` failed, after the creation of /data/*.sst failed with ENOSPC
call   on n1 at 1.000 s, the creation of /data/000012.sst failed with ENOSPC
debug  n1@0.999s

violation  kind: 'crash', id: 'a node crashed: Assertion `file` failed', signature: 'a node crashed: Assertion `file` failed', atNs: 1000100000, node: 'n1'
link       kind: 'failed-call', verb: 'creation of', path: '/data/000012.sst', error: 'ENOSPC', pathPattern: '/data/*.sst', node: 'n1', atNs: 1000000000, fault: { faultId: 0, name: 'disk', variant: 'full' }
exposure   restart: 1000100000, 'lost-writes': 1000000000
bug        identity: { failure: 'a node crashed: Assertion `file` failed', file: '/data/*.sst' }, title: 'a node crashed: Assertion `file` failed, after the creation of /data/*.sst failed with ENOSPC', faultClasses: [ 'restart', 'lost-writes' ], atNs: 1000100000
