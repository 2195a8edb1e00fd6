n1 and n2 have different states at index 9

   1. 2.0000 s  flaky fault: n2 loses packets; healed at 2.500 s
   2. 4.0000 s  n1 reports: hash b
✗  3. 4.0000 s  n2 reports: hash c

The steps leave out 1 other fault, for which dtest found no connection to the violation.

cause  replicas diverged, after one or more faults
