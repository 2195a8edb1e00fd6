not linearizable: key 7: stale read or lost write on n1: read → null began at 3.0000 s, but write 55 on n1 had been acknowledged 2 s before

   1. 1.0000 s  process 0: write 55 on n1 (target of the disk fault), ok after 4 ms
   2. 1.0020 s  n1: fsync of /data/log failed with EIO; the data of this sync stays readable, but is
                not on the disk
   3. 2.5000 s  n1 lost power; restarted at 2.700 s; this destroyed bytes that held the value 55
                - /data/log lost what a failed sync had not saved, between the offsets 12 and 16:
                  7=55
✗  4. 3.0000 s  process 1: read → null on n1 (restarted at 2.700 s), ok after 4 ms;
                cannot be linearized

The violation occurred after a failed sync of /data/log lost its data.
The value 55 was written to /data/log on n1 at 1.001 s.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  stale read or lost write, after a failed sync of /data/log lost its data
call   on n1 at 1.002 s, the fsync of /data/log failed with EIO
debug  n1@1.001s
