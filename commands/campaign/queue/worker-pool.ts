import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mutex } from '../../../core/concurrent/mutex.ts';
import type { Plan } from '../../../core/run/run.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { chooseWorld } from '../../../plan/worlds/worlds.ts';
import { createClusterPool, createSimulatorPool } from '../pool.ts';
import type { QueuedRunResult } from './batch.ts';
import { packRun } from './packed-run.ts';

/** Runs plans for any world on this machine. */
export interface WorkerPool extends AsyncDisposable {
  /** Returns the results in the order of the plans. */
  run(plans: readonly Plan[]): Promise<readonly QueuedRunResult[]>;
}

/**
 * Creates a pool that simulates on `threads` threads. Real clusters run one at a time, because they
 * would compete for CPU.
 */
export function createWorkerPool(threads: number): WorkerPool {
  const pool = createSimulatorPool(threads);
  const exclusively = mutex();
  return {
    async run(plans) {
      if (plans.some(({ world }) => !worldTraits[world].hasVirtualTime))
        return exclusively(() => runOnClusters(plans));
      const results: QueuedRunResult[] = [];
      const jobs = plans.map((plan, at) => ({ at, plan }));
      await pool.simulateAll(jobs, {
        onResult: ({ at }, digest, wallMs) => void (results[at] = { digest, wallMs }),
      });
      return results;
    },
    [Symbol.asyncDispose]: () => pool[Symbol.asyncDispose](),
  };
}

/**
 * Runs plans on real clusters. The files of failing runs are returned, because those runs cannot be
 * reproduced.
 */
async function runOnClusters(plans: readonly Plan[]): Promise<readonly QueuedRunResult[]> {
  for (const world of new Set(plans.map((plan) => plan.world))) await chooseWorld(world);
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-worker-'));
  const store = directory.path;
  const results: QueuedRunResult[] = [];
  await using pool = createClusterPool({ workers: 1, store, campaign: '' });
  const jobs = plans.map((plan) => ({ plan }));
  await pool.simulateAll(jobs, {
    async onResult({ plan }, digest, wallMs) {
      const saved = digest.outcome === 'invalid' && (await pool.save(plan, { store, facts: {} }));
      if (saved === false || saved.path === null) results.push({ digest, wallMs });
      else results.push({ digest, wallMs, run: await packRun(saved.path, saved.failure) });
    },
  });
  return results;
}
