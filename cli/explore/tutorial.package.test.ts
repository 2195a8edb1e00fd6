import { it } from 'vitest';
import { followTutorial } from '../testing/follow-tutorial.ts';

it('the tutorial finds, pins and fixes a double charge in an Express service', () =>
  followTutorial('find-a-double-charge.md', [
    { exitCode: 0, output: /^/ },
    { exitCode: 2, output: /^\? UNKNOWN +the scenario passes without faults/ },
    {
      exitCode: 1,
      output:
        /^✗ INVALID +1 of 1 case: expected 1 charge, got 2\n[^]*INSERT INTO charges .*✗ applied, but the reply was lost[^]*--pin 'reset after web>db INSERT INTO charges VALUES \(\?, \?\) for id'/,
    },
    { exitCode: 1, output: /✗ INVALID +1 of 1 case: expected 1 charge, got 2/ },
    {
      exitCode: 1,
      output: /✗ INVALID +1 of 1 case: web exited with code 1: Error: read ECONNRESET/,
    },
    { exitCode: 0, output: /pass 1/ },
    { exitCode: 0, output: /^✓ VALID +\d+ cases passed/ },
  ]));
