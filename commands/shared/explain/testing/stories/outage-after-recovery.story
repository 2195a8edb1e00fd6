no write succeeded in the 30 s after all faults were healed

   1. 5.0000 s  process 0: write 55 of key 7 on n1, indeterminate after 4 ms ("timeout"); it is the
                last write, and in the whole run 1 of 2 succeeded, the last at 4.004 s

1 fault came before the violation, but dtest found no evidence that a fault caused it.

cause  no write succeeded after healing, after one or more faults
debug  n1@4.003s

violation  kind: 'outage', id: 'no write succeeded after healing', signature: 'no write succeeded after healing', atNs: 35000000000, node: 'n1'
link       kind: 'unlinked', faults: 1
exposure   'lost-writes': 1000000000
bug        identity: { failure: 'outage' }, title: 'no write succeeded after healing, or another outage', isApproximate: true, faultClasses: [ 'lost-writes' ], symptom: { failure: 'no write succeeded after healing', link: 'unlinked' }, atNs: 35000000000
