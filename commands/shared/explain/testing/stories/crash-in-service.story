n1 exited with code 139

   1. 1.5000 s  n1 lost power; restarted at 1.700 s; it is the last restart before the violation
✗  2. 1.9000 s  n1 exited with code 139. Its log:
                | flushing

1 fault came before the violation, but dtest found no evidence that a fault caused it.

cause  a node crashed: flushing, after one or more faults
debug  n1@1.899s

violation  kind: 'crash', id: 'a node crashed: flushing', signature: 'a node crashed: flushing', atNs: 1900000000, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'a node crashed: flushing' }, title: 'a node crashed: flushing, after one or more faults', faultClasses: [ 'restart', 'lost-writes' ], atNs: 1900000000
