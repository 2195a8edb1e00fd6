not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n2 had been acknowledged 2 s before

   1. 0.9000 s  partition fault: n2 cut off; healed at 2.000 s
   2. 1.0000 s  process 0: write 55 on n2 (follower of n1 in term 1, target of the partition fault),
                ok after 4 ms
✗  3. 3.0000 s  process 1: read → null on n1 (leader in term 1), ok after 4 ms; cannot be linearized

The violation occurred after a fault on the node that served the earlier operation (partition
fault).

cause  stale read or lost write, after a fault on the node that served the earlier operation (partition fault)
