not linearizable: key 7: n1 returned a value that was never written: read → 10 ended at 1.0050 s, but no write of 10 had begun

   1. 0.2800 s  process 0: write 10 of key 3 on n1, ok after 4 ms; the wrong result has 10, which
                was written to key 3 and to no other
                > write 3
                < 200 ok
   2. 0.5000 s  process 0: write 55 on n1, ok after 4 ms
                > write 7
                < 200 ok
✗  3. 1.0010 s  process 1: read → 10 on n1, ok after 4 ms; cannot be linearized
                > read 7
                < 200 10
   4.           an excerpt from the log of n1, whose lines have no time:
                | WARN reused a connection

At 1.000 s, write 56 got the response "200 55", whereas 11 others got one like "200 ok".
No fault was injected in this run.

cause  value never written, before any fault

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'value never written', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 1005000000, node: 'n1'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'value never written, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable register', anomaly: 'value never written', link: 'no-fault' }, atNs: 1005000000
