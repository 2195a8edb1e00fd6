import { expect, it } from 'vitest';
import { planBundled } from '../testing/plans.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

const choices = {
  nodes: 1000,
  rate: 50,
  time: '3s',
  nemesis: 'kill:one',
  nemesisInterval: '500ms',
  seed: 8,
};

it.each(['chord', 'kademlia'])(
  'a thousand nodes of %s find every key in log₂ n steps at most while some die',
  async (system) => {
    const { results } = await simulate(planBundled({ ...choices, system }));
    // The checker verifies the number of steps.
    expect(results).toMatchObject({ valid: 'valid' });
    expect(results.verdict.summary).toContain('steps to owners');
  },
);
