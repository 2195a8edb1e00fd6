not linearizable: key 7: stale read or lost write on n1: read → null began at 5.0000 s, but write 55 on n1 had been acknowledged 4 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 3.0000 s  partition fault: n3 (leader) cut off; n2 took over; healed at 4.000 s
✗  3. 5.0000 s  process 1: read → null on n1, ok after 4 ms; cannot be linearized

cause  stale read or lost write, after one or more faults
