import { it } from 'vitest';
import { isLinux } from '../../core/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { followTutorial } from '../testing/follow-tutorial.ts';

it.skipIf(!isLinux() || !isInstalled('go'))(
  'the tutorial finds, shrinks and fixes a lost write in a Go store',
  () =>
    followTutorial(
      'simulate-a-go-store.md',
      [
        { exitCode: 1, output: /^✗ INVALID +\d+ of 12 runs failed/ },
        { exitCode: 1, output: /✗ INVALID +not linearizable/ },
        { exitCode: 0, output: /^✓ VALID +no failure in \d+ runs/ },
      ],
      'go-raft',
    ),
);
