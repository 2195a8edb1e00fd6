n1 exited with code 2: /data/meta: too short

   1. 1.5000 s  n1 lost power; restarted at 1.700 s; a later process reads this file, and crashes
                - /data/c has 0 bytes instead of 4: 8=57
                - /data/meta has 0 bytes instead of 2: v1
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/meta; wrote to /data/c
✗  2. 1.7200 s  n1 exited with code 2: /data/meta: too short. Its log:
                | /data/meta: too short

The violation occurred after a power loss dropped unsynced bytes of /data/meta.

cause  a node crashed: /data/meta: too short, after a power loss dropped unsynced bytes of /data/meta
call   on n1 at 1.000 s, the write of 2 bytes at 0 to /data/meta was not durable when the power failed
debug  n1@0.999s

violation  kind: 'crash', id: 'a node crashed: /data/meta: too short', signature: 'a node crashed: /data/meta: too short', atNs: 1720000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'truncated', path: '/data/meta', pathPattern: '/data/meta', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'a node crashed: /data/meta: too short', file: '/data/meta' }, title: 'a node crashed: /data/meta: too short, after a power loss dropped unsynced bytes of /data/meta', faultClasses: [ 'restart', 'lost-writes' ], atNs: 1720000000
