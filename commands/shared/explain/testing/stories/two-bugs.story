not linearizable: key 3: stale read on n1: read → 1 began at 0.3000 s, but write 2 on n1 had been acknowledged 96 ms before; later, key 7: lost write

   1. 0.1000 s  process 0: write 1 on n1, ok after 4 ms
   2. 0.2000 s  process 0: write 2 on n1, ok after 4 ms
✗  3. 0.3000 s  process 1: read → 1 on n1, ok after 4 ms; cannot be linearized
   4. 0.4000 s  process 1: read → 2 on n1, ok after 4 ms; sees the write

Evidence: read → 2 on n1 saw that write at 0.4040 s.
At least 2 keys have a violation, including key 3, key 7.
The violation occurred before the first fault of this run, but data between nodes can arrive late,
and in parts.
Also invalid, after a power loss dropped the unsynced file /data/log: linearizable: key 7: lost
write: read → null on n1 began at 7.0000 s, but write 55 on n1 had been acknowledged 6 s before

cause  stale read, before any fault
cause  lost write, after a power loss dropped the unsynced file /data/log
debug  n1@0.3s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read', key: '3', id: 'linearizable register', signature: 'linearizable register', atNs: 304000000, node: 'n1'
link       kind: 'no-fault'
violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'lost write', key: '7', id: 'linearizable register, example 1', signature: 'linearizable register', atNs: 7004000000, node: 'n1'
link       kind: 'damage', origin: 'power loss', form: 'missing', path: '/data/log', pathPattern: '/data/log', node: 'n1', atNs: 1500000000, fault: { faultId: 0, name: 'power', variant: 'one' }
exposure   restart: 1500000000, 'lost-writes': 1500000000
bug        identity: { failure: 'wrong result' }, title: 'stale read, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable register', anomaly: 'stale read', link: 'no-fault' }, consequences: [ 'linearizable register' ], atNs: 304000000
