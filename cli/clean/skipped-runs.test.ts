import { expect, it } from 'vitest';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { createOwnerCheck, formatSkippedRun } from './skipped-runs.ts';

const foreign = 'elsewhere:41:1200';

it('each spared run is listed once, with the flag that cleans it', () => {
  const { isAlive, listSkipped } = createOwnerCheck([]);
  const answers = [isAlive(foreign, 'a'), isAlive(foreign, 'a'), isAlive(ownerMark(), 'b')];
  expect(answers).toEqual([true, true, true]);
  expect(listSkipped().map(formatSkippedRun)).toEqual([
    expect.stringMatching(/^skipped run a: .* 41 on elsewhere .* --owner '?elsewhere:41:1200'?$/),
    `skipped run b: its dtest process ${process.pid} is running`,
  ]);
});

it('--owner overrides only a check that is impossible', () => {
  const { isAlive } = createOwnerCheck([foreign, ownerMark()]);
  const owners = [foreign, 'elsewhere:42:1200', ownerMark()];
  expect(owners.map((owner) => isAlive(owner, 'run'))).toEqual([false, true, true]);
});
