n1 exited with code 1

   1. 1.5000 s  n1 lost power; restarted at 1.700 s; a later process reads these damaged bytes, and
                crashes
                - /data/log has 24 bytes, and lost this from offset 12 on (zeros are in its place):
                  7=55
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log
   2. 1.7200 s  n1 exited with code 1; restarted at 3.200 s; it is the first of the starts that fail
                | bad record
✗  3. 3.4200 s  n1 exited with code 1. Its log:
                | bad record

The violation occurred after a power loss left zeros in place of unsynced bytes of /data/log.
The steps leave out 2 other faults, for which dtest found no connection to the violation.

cause  a node crashed: bad record, after a power loss left zeros in place of unsynced bytes of /data/log
call   on n1 at 1.000 s, the write of 4 bytes at 12 to /data/log was not durable when the power failed
debug  n1@0.999s

violation  kind: 'crash', id: 'a node crashed: bad record', signature: 'a node crashed: bad record', atNs: 3420000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'zeros', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'a node crashed: bad record', file: '/data/log' }, title: 'a node crashed: bad record, after a power loss left zeros in place of unsynced bytes of /data/log', faultClasses: [ 'restart', 'lost-writes' ], atNs: 3420000000
