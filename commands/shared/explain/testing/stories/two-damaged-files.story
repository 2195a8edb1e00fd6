n1 exited with code 2

   1. 1.5000 s  n1 lost power; restarted at 1.700 s; a later process reads this file, and crashes
                - /data/b has 6 bytes instead of 8: 56
                - /data/c has 0 bytes instead of 4: 8=57
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/b; synced /data/b; wrote to /data/b; wrote to /data/c
✗  2. 1.7200 s  n1 exited with code 2. Its log:
                | partial record

The violation occurred after a power loss dropped unsynced bytes of /data/b.

cause  a node crashed: partial record, after a power loss dropped unsynced bytes of /data/b
call   on n1 at 1.100 s, the write of 4 bytes at 4 to /data/b was not durable when the power failed
debug  n1@1.099s

violation  kind: 'crash', id: 'a node crashed: partial record', signature: 'a node crashed: partial record', atNs: 1720000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/b', pathPattern: '/data/b', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'a node crashed: partial record', file: '/data/b' }, title: 'a node crashed: partial record, after a power loss dropped unsynced bytes of /data/b', faultClasses: [ 'restart', 'lost-writes' ], atNs: 1720000000
