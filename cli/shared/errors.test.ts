import { expect, it } from 'vitest';
import { RunAborted } from '../../commands/shared/runs/saved-run.ts';
import { UsageError } from '../../core/failure.ts';
import { toRunDirectory } from '../../results/run-directory.ts';
import { getErrorExitCode } from './errors.ts';

it.each([
  [new UsageError('expected another fault'), 254],
  [new Error('the disk is full'), 255],
])('a run that %s has aborted has the exit code %i', (cause, code) => {
  const error = new RunAborted(toRunDirectory('store/rw-raft/1'), cause);
  expect(getErrorExitCode(error)).toBe(code);
});
