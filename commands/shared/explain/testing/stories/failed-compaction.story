not linearizable: key 7: stale read or lost write on n1: read → null began at 4.0000 s, but write 55 on n1 had been acknowledged 3 s before

   1. 1.0000 s  process 0: write 55 on n1, ok after 4 ms
   2. 2.0000 s  n1 killed; restarted at 2.200 s; it is the node's first restart since 55 was last
                seen
   3. 3.1000 s  n1: creation of /data/table-2 failed with ENOSPC; this came between the last
                sighting of 55 and its loss
✗  4. 4.0000 s  process 1: read → null on n1 (restarted at 2.200 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a node was restarted (kill fault).

cause  stale read or lost write, after a node was restarted (kill fault)
call   on n1 at 3.100 s, the creation of /data/table-2 failed with ENOSPC
debug  n1@1s
