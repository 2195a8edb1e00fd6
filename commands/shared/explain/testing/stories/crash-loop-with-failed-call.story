n1 exited with code 2

   1. 1.0000 s  n1: write to /data/log failed with ENOSPC
   2. 1.5000 s  n1 killed; restarted at 1.700 s; the process that crashes is the next one to start
   3. 1.7200 s  n1 exited with code 2; restarted at 3.100 s; it is the first of the starts that fail
                | log not found
✗  4. 3.1200 s  n1 exited with code 2. Its log:
                | log not found

The violation occurred after the write to /data/log failed with ENOSPC.
The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  a node crashed: log not found, after the write to /data/log failed with ENOSPC
call   on n1 at 1.000 s, the write to /data/log failed with ENOSPC
debug  n1@0.999s
