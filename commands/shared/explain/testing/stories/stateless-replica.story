not linearizable: key 7: stale read or lost write on n1: read → null began at 5.0000 s, but write 55 on n1 had been acknowledged 4 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 3.0000 s  kill fault: n3 killed; restarted at 3.200 s
✗  3. 5.0000 s  process 1: read → null on n1, ok after 4 ms; cannot be linearized

The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after one or more faults
