n1 and n2 have different states at index 9

   1. 2.0000 s  flaky fault: n2 loses packets; healed at 2.500 s
   2. 4.0000 s  n1 reports: hash b
✗  3. 4.0000 s  n2 reports: hash c

The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  replicas diverged, after one or more faults

violation  kind: 'diverged-replicas', id: 'replicas diverged', signature: 'replicas diverged', atNs: 4000000000, node: 'n1'
link       kind: 'unlinked', faults: 2
exposure   'cut-or-pause': 600000000
bug        identity: { failure: 'wrong result' }, title: 'replicas diverged, or another wrong result', isApproximate: true, faultClasses: [ 'cut-or-pause' ], symptom: { failure: 'replicas diverged', link: 'unlinked' }, atNs: 4000000000
