not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.0020 s  n1 itself resized /data/log from 4 to 0 bytes, which had the last certain copy of 55
✗  3. 3.0000 s  process 1: read → null on n1, ok after 4 ms; cannot be linearized

The value 55 was written to /data/log on n1 at 1.001 s.
Directly after its key, it also seems to have been written to /data/state on n1 at 2.000 s.
No fault was injected in this run, but data between nodes can arrive late, and in parts.

cause  stale read or lost write, before any fault
call   on n1 at 2.002 s, the resizing of /data/log to 0 bytes removed the last copy of the value that dtest can find
debug  n1@3s

violation  kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read or lost write', key: '7', id: 'linearizable register', signature: 'linearizable register', atNs: 3004000000, node: 'n1'
link       kind: 'no-fault'
exposure   {}
bug        identity: { failure: 'wrong result' }, title: 'stale read or lost write, or another wrong result', isApproximate: true, faultClasses: [], symptom: { failure: 'linearizable register', anomaly: 'stale read or lost write', link: 'no-fault' }, atNs: 3004000000
