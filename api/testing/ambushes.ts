import { expect, it } from 'vitest';
import type { Results } from '../../core/run.ts';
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

  it('an idle leader shows the stale reads that a write would have ended', async () => {
    const options = { system: 'paxos', bug: 'paxos-leader-local-read', time: '3s' };
    const { valid, reason } = await runWith('idle-leader', options);
    expect([valid, reason]).toEqual(['invalid', expect.stringContaining('stale read')]);
  });
}
