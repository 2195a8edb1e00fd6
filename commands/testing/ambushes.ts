import { expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { RunOptions } from '../run/run.ts';

type Run = (options: RunOptions) => Promise<Pick<Results, 'valid' | 'reason' | 'faults'>>;

/** Tests the ambushes on real nodes of one world. */
export function testAmbushes(world: 'local' | 'docker', run: Run): void {
  const store = createSuiteDirectory();
  const runWith = (variant: string, options: RunOptions) => {
    const schedule = [{ fault: `ambush:${variant}`, at: '1s', for: '1s' }];
    return run({ store, world, nodes: 3, rate: 50, nemesis: JSON.stringify(schedule), ...options });
  };

  it('a correct Raft survives leaders that are cut off as they win', async () => {
    const { valid, reason, faults } = await runWith('second-election', {
      system: 'raft',
      time: '6s',
    });
    expect(valid, reason).toBe('valid');
    expect(faults[0]?.effects).toMatchObject({ isolatedNewLeaders: 1, voterRestarts: 1 });
  });

  it('an idle leader gets only reads once it has a successor, and they are stale', async () => {
    const { valid, reason, faults } = await runWith('idle-leader', {
      system: 'raft',
      bug: 'raft-stale-leader-read',
      // Otherwise the leader may step down before a randomly timed election has ended.
      set: { checkQuorum: 'off' },
      time: '6s',
    });
    expect([valid, reason]).toEqual(['invalid', expect.stringContaining('stale read')]);
    expect(faults[0]?.effects).toMatchObject({ isolatedLeaders: 1, idleLeaders: 1 });
  });
}
