import { expect, it } from 'vitest';
import type { Cause } from '../../core/verdict/cause.ts';
import { createRunRequest } from '../run/run.ts';
import { listCandidatePlans } from './candidate-plans.ts';

/** Returns the `--nemesis` of each candidate for a run whose cause names its first fault. */
async function listFaults(nemesis: string, experiment?: object): Promise<unknown[]> {
  const { plan, parts } = await createRunRequest({ world: 'sim', nemesis, time: '10s', seed: 1 });
  const [name, variant] = nemesis.split(':');
  const link = { kind: 'fault', relation: 'restarted', fault: { faultId: 0, name, variant } };
  const cause = { link, experiment } as Cause;
  const example = { plan, startedAt: '2027-01-01T00:00:00Z', cause, earlierFaults: [nemesis] };
  return listCandidatePlans(example, parts.system).map(({ flags }) => flags.nemesis);
}

it('the candidates inject the faults of the cause, at random or as a schedule', async () => {
  expect([...new Set(await listFaults('power:one'))]).toEqual([
    'power:one',
    expect.stringContaining('[{"fault":"power:one"'),
  ]);
});

it('every candidate has a fault that still acts when a fix has removed its trigger', async () => {
  expect([...new Set(await listFaults('power:after-sending'))]).toEqual([
    'power:after-sending,power:one',
  ]);
});

it.each([
  ['none', { outcome: 'no-fault' }],
  [
    'pause:one',
    { outcome: 'last-needed', act: { fault: { faultId: 99, name: 'pause', variant: 'one' } } },
  ],
])(
  'the first candidate has the fault %s if an experiment has shown that',
  async (first, experiment) => {
    expect((await listFaults('power:one', experiment))[0]).toBe(first);
  },
);
