no write succeeded in the 30 s after all faults were healed

   1. 1.0000 s  n1: write to /data/log failed with ENOSPC; it came during the faults with which the
                outage began
   2. 2.0000 s  process 0: write 55 of key 7 on n1, reported as failed after 4 ms ("read-only"); it
                is the last write, and in the whole run 1 of 2 succeeded, the last at 0.504 s

The violation occurred after the write to /data/log failed with ENOSPC.

cause  no write succeeded after healing, after the write to /data/log failed with ENOSPC
call   on n1 at 1.000 s, the write to /data/log failed with ENOSPC
debug  n1@0.999s

violation  kind: 'outage', id: 'no write succeeded after healing', signature: 'no write succeeded after healing', atNs: 32000000000, node: 'n1'
link       kind: 'failed-call', verb: 'write to', path: '/data/log', error: 'ENOSPC', pathPattern: '/data/log', node: 'n1', atNs: 1000000000, fault: { faultId: 0, name: 'disk', variant: 'full' }
exposure   'lost-writes': 1000000000
bug        identity: { failure: 'outage' }, title: 'no write succeeded after healing, or another outage', isApproximate: true, faultClasses: [ 'lost-writes' ], symptom: { failure: 'no write succeeded after healing', link: 'failed-call /data/log write to' }, atNs: 32000000000
