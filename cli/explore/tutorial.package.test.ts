import { it } from 'vitest';
import { followTutorial } from '../testing/follow-tutorial.ts';

it('the tutorial finds, pins and fixes a double charge in an Express service', () =>
  followTutorial('find-a-double-charge.md', [
    { exitCode: 0, output: /^/ },
    {
      exitCode: 1,
      output:
        /^✗ INVALID +\d+ of \d+ cases: two pay requests had an outcome[^]*⇄ INSERT INTO orders[^]*\+ extra +insert charges: order_id=7[^]*✗ applied, but the reply was lost[^]*--pin '\[pay\] reset after web>db INSERT INTO charges VALUES \(\?, \?\) with rows'/,
    },
    { exitCode: 1, output: /✗ INVALID +1 of 1 case: after a fault, a retry of pay did not repair/ },
    {
      exitCode: 1,
      output: /✗ INVALID +1 of 1 case: web exited with code 1: Error: read ECONNRESET/,
    },
    {
      exitCode: 0,
      output: /^✓ VALID +payments: \d+ cases passed, covering 1 commit, 1 request, 3 conflicts/,
    },
    { exitCode: 0, output: /^✓ VALID +amount: 10 cases passed/ },
  ]));
