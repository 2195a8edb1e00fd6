not linearizable: key 7: lost write: read → null on n1 began at 7.0000 s, but write 55 on n1 had been acknowledged 6 s before

   1. 0.1000 s  process 0: write 1 of key 3 on n1, ok after 4 ms
   2. 0.2000 s  process 0: write 2 of key 3 on n1, ok after 4 ms
✗  3. 0.3000 s  process 1: read → 1 of key 3 on n1, ok after 4 ms; cannot be linearized
   4. 0.3040 s  the first thing that is known to be wrong: key 3: stale read on n1: read → 1 began
                at 0.3000 s, but write 2 on n1 had been acknowledged 96 ms before
   5. 0.4000 s  process 1: read → 2 of key 3 on n1, ok after 4 ms; sees the write
   6. 1.0000 s  process 0: write 55 on n1, ok after 4 ms; lost
   7. 1.5000 s  n1 lost power; restarted at 1.700 s; this destroyed bytes that held the value 55
                - /data/log is gone; it had 4 bytes: 7=55
                - no sync of /data/log came between the write of 55 at 1.001 s and the power loss
                - the last calls of n1 on the damaged files: (a new process starts); wrote to
                  /data/log
✗  8. 7.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms;
                cannot be linearized
   9. 8.0000 s  process 1: read → null on n1 (restarted at 1.700 s), ok after 4 ms; also misses the
                write
  10. 8.0000 s  the last read of the key on each node: read → null on n1

An earlier violation occurred before any fault.
The reported violation occurred after a power loss dropped the unsynced file /data/log.
Evidence: the write was still missing at 8.0040 s, in the last read through every node that served
one.
At least 2 keys have a violation, including key 7, key 3.
The value 55 was written to /data/log on n1.

cause  stale read, before any fault
cause  lost write, after a power loss dropped the unsynced file /data/log
debug  n1@0.3s
