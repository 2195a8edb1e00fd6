not linearizable: key 7: stale read on n2: read → 54 began at 2.0000 s, but write 55 on n1 had been acknowledged 996 ms before

   1. 0.5000 s  process 0: write 54 on n1, ok after 4 ms
   2. 0.9000 s  partition fault: n2 cut off; healed at 3.000 s
   3. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
✗  4. 2.0000 s  process 1: read → 54 on n2 (target of the partition fault), ok after 4 ms;
                cannot be linearized
   5. 4.0000 s  process 1: read → 55 on n2, ok after 4 ms; sees the write

The violation occurred at a node that was cut off (partition fault).
Evidence: read → 55 on n2 saw that write at 4.0040 s.
The system knows key 7 as 4007.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read, at a node that was cut off (partition fault)
