not linearizable: key 7: stale read or lost write on n2: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (leader in term 1), ok after 4 ms
   2. 1.0100 s  kill fault: n1 killed; restarted at 5.000 s
   3. 2.0000 s  n2 reports that it is leader in term 2
✗  4. 3.0000 s  process 1: read → null on n2 (leader in term 2), ok after 4 ms; cannot be linearized

The violation occurred after another node took over (kill fault).

cause  stale read or lost write, after another node took over (kill fault)
