n1 exited with code 139

   1. 1.0000 s  custom fault: compact; its injection failed (the connection was closed) at 1.100 s
✗  2. 1.0500 s  n1 exited with code 139. Its log:
                | compacting

The violation occurred while a fault was acting on the node (custom fault).

cause  a node crashed: compacting, while a fault was acting on the node (custom fault)
debug  n1@1.049s

violation  kind: 'crash', id: 'a node crashed: compacting', signature: 'a node crashed: compacting', atNs: 1050000000, node: 'n1'
link       kind: 'fault', relation: 'targeted', node: 'n1', atNs: 1000000000, fault: { faultId: 0, name: 'custom' }
exposure   restart: 1050000000
bug        identity: { failure: 'a node crashed: compacting' }, title: 'a node crashed: compacting, while a fault was acting on the node (custom fault)', faultClasses: [ 'restart' ], atNs: 1050000000
