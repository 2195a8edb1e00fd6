import { expect, it } from 'vitest';
import { linearizable } from '../../checkers/linearizability/index.ts';
import { lock } from '../../checkers/lock.ts';
import { createBundledModel } from '../../checkers/models/index.ts';
import { generatorsByModel } from '../../checkers/testing/generators.ts';
import { randomHistory } from '../../checkers/testing/random-history.ts';
import { historyOf } from '../../core/history/history.ts';
import { rngOf } from '../../core/math/rng.ts';
import { splitHistory } from '../../runner/shrink/history-parts.ts';
import { leaseMs } from '../../workloads/critical-sections.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { defaultRunOptions } from '../../plan/options.ts';
import { createPlan } from '../../plan/plan.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

/** Of 400 histories, how many must have had a subset, and a subset that had to shrink further. */
const enough = {
  'cas-register': 100,
  // Any client may release it, so it is mostly left whole.
  mutex: 1,
  'owned-mutex': 100,
  'reentrant-mutex': 100,
  'fenced-mutex': 100,
};

it.each(Object.entries(enough))(
  'a closed subset of a valid history of a %s is valid, so an invalid subset proves the whole invalid',
  async (name, atLeast) => {
    const model = createBundledModel(name);
    const checker = linearizable(model);
    let [parted, cut] = [0, 0];
    for (let seed = 0; seed < 400; seed++) {
      const shape = { seed, operations: 14, clients: 3, crashes: 0.1, mutations: 0, values: 3 };
      const events = randomHistory(model, generatorsByModel[name]!, shape);
      const parts = splitHistory(historyOf(events));
      const { operations } = parts;
      const rng = rngOf(seed, 'left');
      const wanted = operations.filter(() => rng.float() < 0.7);
      const left = parts.closed(wanted);
      const { valid } = await checker.check(parts.historyOf(left), {});
      expect([seed, valid]).toEqual([seed, 'valid']);
      if (left.length > 0 && left.length < operations.length) parted++;
      if (left.length > 0 && left.length < wanted.length) cut++;
    }
    expect(Math.min(parted, cut)).toBeGreaterThanOrEqual(atLeast);
  },
);

it('the same holds for locks with leases that guard a resource', async () => {
  const flags = {
    ...defaultRunOptions,
    time: '10s',
    nemesis: 'all',
    nemesisInterval: '2s',
    seed: 1,
  };
  const plan = createPlan(getBundledParts('lock', 'raft'), 'sim', flags);
  const { execution, results } = await simulate(plan);
  expect(results.verdict.valid).toBe('valid');
  const parts = splitHistory(execution.history);
  const checker = lock({ lease: leaseMs });
  for (let seed = 0; seed < 200; seed++) {
    const rng = rngOf(seed, 'left');
    const share = rng.float();
    const left = parts.closed(parts.operations.filter(() => rng.float() < share));
    const { valid, summary } = await checker.check(parts.historyOf(left), {});
    expect([seed, valid === 'invalid' ? summary : 'right']).toEqual([seed, 'right']);
  }
});
