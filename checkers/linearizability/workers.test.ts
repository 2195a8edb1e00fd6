import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import { createBundledModel } from '../models/index.ts';
import { generatorsByModel } from '../testing/generators.ts';
import { randomHistory } from '../testing/random-history.ts';
import { type DeciderPool, type Job, createLocalDecider } from './decider-pool.ts';
import type { Decision } from './decider.ts';
import { operationsFrom } from './operations.ts';
import { partitionHistory } from './partition.ts';
import { createDeciderThreads } from './workers.ts';

const model = createBundledModel('cas-register', { init: 0 });

const jobs = Array.from({ length: 60 }, (_, at): Job => {
  const events = randomHistory(model, generatorsByModel['cas-register']!, {
    seed: at,
    operations: 40,
    clients: 4,
    crashes: 0.1,
    mutations: 1,
    values: at % 4,
  });
  const operations =
    partitionHistory(historyOf(events), model)[0]?.operations ?? operationsFrom([]);
  return {
    at,
    operations,
    algorithm: 'auto',
    maxMemoryMb: 100,
    maxSteps: at % 10 === 0 ? 10 : 1e6,
  };
});

async function decide(
  pool: DeciderPool,
  work: readonly Job[],
  signal = new AbortController().signal,
) {
  const decisions: Decision[] = [];
  try {
    await pool.decide(work, ({ at }, decision) => void (decisions[at] = decision), signal);
  } finally {
    await pool.close();
  }
  return decisions;
}

describe('a pool of threads', () => {
  it('decides every job as one thread does, with the given initial value', async () => {
    const alone = await decide(createLocalDecider(model), jobs);
    expect(new Set(alone.map(({ valid }) => valid))).toEqual(
      new Set(['valid', 'invalid', 'unknown']),
    );
    expect(await decide(createDeciderThreads(model.origin!, 3), jobs)).toEqual(alone);
  });

  it('reports the error of a model', async () => {
    const operation = {
      process: 0,
      op: 'cas',
      key: null,
      input: 5,
      output: 5,
      phase: 'ok',
    } as const;
    const wrong: Job = {
      at: 0,
      operations: operationsFrom([{ operation, calledAt: 0, returnedAt: 1 }]),
      algorithm: 'search',
      maxSteps: 1000,
      maxMemoryMb: 100,
    };
    await expect(decide(createDeciderThreads(model.origin!, 1), [wrong])).rejects.toThrow(
      'expected the input of cas to be a pair such as [1, 2], got 5',
    );
  });

  it('reports an unknown model instead of hanging', async () => {
    await expect(decide(createDeciderThreads({ name: 'no-such' }, 1), jobs)).rejects.toThrow(
      'a checker thread failed: expected a model',
    );
  });

  it('stops when the signal aborts', async () => {
    const decisions = await decide(
      createDeciderThreads(model.origin!, 2),
      jobs,
      AbortSignal.abort(),
    );
    expect(decisions).toEqual([]);
  });
});
