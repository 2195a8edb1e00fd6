n1 exited with code 134

   1. 1.0000 s  n1: creation of /data/000012.sst failed with ENOSPC; this happened in the process
                that crashes
✗  2. 1.0001 s  n1 exited with code 134. Its log:
                | Assertion `file` failed

The violation occurred after the creation of /data/*.sst failed with ENOSPC.

cause  a node crashed: Assertion `file` failed, after the creation of /data/*.sst failed with ENOSPC
call   on n1 at 1.000 s, the creation of /data/000012.sst failed with ENOSPC
debug  n1@0.999s
