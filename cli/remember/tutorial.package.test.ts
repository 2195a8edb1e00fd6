import { it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { followTutorial } from '../testing/follow-tutorial.ts';

it.skipIf(whyMachineUnsupported() !== null || !isInstalled('rustc'))(
  'the tutorial follows a bug from its first failure to its return',
  () =>
    followTutorial(
      'follow-a-bug.md',
      [
        { exitCode: 0, output: /^$/ },
        { exitCode: 1, output: /^✗ INVALID +1 bug in \d+ of 20 runs: .*another wrong result/ },
        { exitCode: 0, output: /^remembered .*another wrong result[^]*commit +dtest-bugs\// },
        {
          exitCode: 0,
          output: /^✓ VALID +no new bug[^]*\nknown +.*another wrong result[^]*not atomic/,
        },
        {
          exitCode: 1,
          output: /^✗ INVALID +this bug, or another with the same symptom, is still there/,
        },
        { exitCode: 0, output: /^✓ VALID +the saved failure did not recur[^]*now says "fixed"/ },
        { exitCode: 1, output: /^✗ INVALID +1 returned bug: .*another wrong result/ },
      ],
      'rust-store',
    ),
);
