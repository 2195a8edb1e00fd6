import { expect, it } from 'vitest';
import type { Cluster } from '../../core/cluster/cluster.ts';
import { tryMechanism } from '../../core/faults/preflight.ts';
import { assertNoFaketimeClash } from './faketime.ts';

it('a node that hangs in libfaketime is recognized by its log', () => {
  const hint =
    'libfaketime:  Please check whether any other libraries are in use that clash with libfaketime.';
  expect(() => assertNoFaketimeClash('n2', `starting\n${hint}\n`)).toThrow(/^n2 .* jemalloc/);
  expect(() => assertNoFaketimeClash('n2', 'starting\nready\n')).not.toThrow();
});

it('a node that libfaketime has ended is a refusal, unlike any other crash', async () => {
  const tryWithLog = (log: string): Promise<void> => {
    const trial = async (): Promise<void> => {
      assertNoFaketimeClash('n1', log);
      await Promise.reject(new Error('the container is not running'));
    };
    const node = { isRunning: () => Promise.resolve(false), trials: { 'wall-clock': trial } };
    return tryMechanism({ nodes: [node] } as unknown as Cluster, 'wall-clock');
  };
  await expect(
    tryWithLog(
      'libfaketime: In ft_shm_init(), sem_open failed and recreation attempts failed: Permission denied',
    ),
  ).rejects.toThrow('switches to another user');
  await expect(tryWithLog('panic: out of range')).resolves.toBeUndefined();
});
