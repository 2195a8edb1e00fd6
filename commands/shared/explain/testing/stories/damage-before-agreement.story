n1 and n2 have different states at index 9

   1. 1.0000 s  n2 lost power; restarted at 1.200 s; it is the last restart before the violation
   2. 1.3000 s  n1 reports that it is leader in term 2
   3. 4.0000 s  n1 reports: hash b
✗  4. 4.0000 s  n2 reports: hash c

1 fault came before the violation, but dtest found no evidence that a fault caused it.

cause  replicas diverged, after one or more faults
debug  n1@3.999s

violation  kind: 'diverged-replicas', id: 'replicas diverged', signature: 'replicas diverged', atNs: 4000000000, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   restart: 1000000000
bug        identity: { failure: 'wrong result' }, title: 'replicas diverged, or another wrong result', isApproximate: true, faultClasses: [ 'restart' ], symptom: { failure: 'replicas diverged', link: 'unlinked' }, atNs: 4000000000
