import { it } from 'vitest';
import { followTutorial } from '../testing/follow-tutorial.ts';

it('the tutorial finds, shrinks and fixes a lost write in a library', () =>
  followTutorial('simulate-a-library.md', [
    { exitCode: 0, output: /^/ },
    { exitCode: 0, output: /^✓ VALID +\d+ elements stayed in the set/ },
    { exitCode: 1, output: /^✗ INVALID +1 bug in 1 of \S+ runs?: lost/ },
    { exitCode: 1, output: /✗ INVALID +lost write[^]*power fault/ },
    { exitCode: 0, output: /lost power, with the directory entry of/ },
    { exitCode: 0, output: /^✓ VALID +no failure in 10 runs/ },
  ]));
