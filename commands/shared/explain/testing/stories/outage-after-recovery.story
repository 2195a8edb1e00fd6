no write succeeded in the 30 s after all faults were healed

   1. 5.0000 s  process 0: write 55 of key 7 on n1, indeterminate after 4 ms ("timeout"); it is the
                last write, and in the whole run 1 of 2 succeeded, the last at 4.004 s

1 fault came before the violation, but dtest found no evidence that a fault caused it.

cause  no write succeeded after healing, after one or more faults
debug  n1@4.003s
