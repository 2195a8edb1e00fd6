n1 exited with code 1

   1. 1.0000 s  kill fault: n1 killed; restarted at 2.000 s
✗  2. 2.3000 s  n1 exited with code 1. Its log:
                | lock file exists

The violation occurred after a node was restarted (kill fault).
If the system exits like this by design, declare it with `expectedExits` in the system file, or with
--expected-exit.

cause  a node crashed: lock file exists, after a node was restarted (kill fault)

violation  kind: 'crash', id: 'a node crashed: lock file exists', signature: 'a node crashed: lock file exists', atNs: 2300000000, node: 'n1'
link       kind: 'fault', relation: 'restarted', node: 'n1', atNs: 1000000000, fault: { faultId: 0, name: 'kill', variant: 'one' }
exposure   restart: 1000000000
bug        identity: { failure: 'a node crashed: lock file exists' }, title: 'a node crashed: lock file exists, after a node was restarted (kill fault)', faultClasses: [ 'restart' ], atNs: 2300000000
