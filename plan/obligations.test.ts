import { expect, it } from 'vitest';
import { defineSystem, http } from '../index.ts';
import { listObligations, listRunObligations } from './obligations.ts';
import type { RunFlags } from './options.ts';
import { createPlan } from './plan.ts';
import { resolveTest } from './resolve-test.ts';

const system = defineSystem({
  name: 'claims',
  command: 'server',
  client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
  mustSurvive: ['corrupt'],
});

async function planTest(given: RunFlags) {
  const test = await resolveTest({ given: { seed: 1, ...given }, system });
  const plan = createPlan(test.parts, 'local', test.choices);
  const owes = (list: typeof listObligations) =>
    list(test, plan).some(({ name, isRequired }) => name === 'corrupt' && isRequired);
  const isPlanned = plan.nemesis.some((name) => name.startsWith('corrupt'));
  return { isPlanned, inCampaign: owes(listObligations), inRun: owes(listRunObligations) };
}

it.each([
  ['default', true],
  ['all', true],
  ['all,-corrupt', false],
  ['kill', false],
])('a fault of mustSurvive is injected and owed with --nemesis %s: %s', async (nemesis, is) => {
  expect(await planTest({ nemesis })).toEqual({ isPlanned: is, inCampaign: is, inRun: is });
});

it('a swarm draws it for at least every second seed, and one run owes only what it drew', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const { isPlanned, inCampaign, inRun } = await planTest({ nemesis: 'all', swarm: 'on', seed });
    if (seed % 2 === 1) expect(isPlanned).toBe(true);
    expect({ inCampaign, inRun }).toEqual({ inCampaign: true, inRun: isPlanned });
  }
});
