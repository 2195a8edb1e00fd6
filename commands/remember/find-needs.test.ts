import { expect, it } from 'vitest';
import type { FaultClass } from '../../core/faults/fault-class.ts';
import type { Plan } from '../../core/run/run.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { testNeeds } from './find-needs.ts';

/** Searches the needs of a bug that first showed after a kill and a partition. */
async function findNeeds(fails: (faults: readonly string[], run: number) => boolean) {
  let needs: readonly FaultClass[] = ['restart', 'cut-or-pause'];
  let runs = 0;
  await testNeeds({
    system: await findSystem('raft'),
    measured: { failures: 5, times: 10, flags: { nemesis: 'kill,partition' } },
    earlierFaults: ['kill:leader', 'partition:isolate-leader'],
    getNeeds: () => needs,
    run({ nemesis }) {
      const faults = nemesis.map((fault) => fault.replace(/:.*/, ''));
      if (fails(faults, ++runs))
        needs = needs.filter((need) => faults.includes(need === 'restart' ? 'kill' : 'partition'));
      return Promise.resolve();
    },
    createPlanner: ({ nemesis }) =>
      Promise.resolve((seed) => ({ seed, nemesis: String(nemesis).split(',') }) as unknown as Plan),
    budget: createBudget(),
  });
  return needs;
}

it.each<[string, Parameters<typeof findNeeds>[0], readonly FaultClass[]]>([
  ['a kill', (faults) => faults.includes('kill'), ['restart']],
  ['a partition', (faults) => faults.includes('partition'), ['cut-or-pause']],
  [
    'every third run with a kill',
    (faults, run) => faults.includes('kill') && run % 3 === 0,
    ['restart'],
  ],
  ['any run', () => true, []],
  [
    'a kill with a partition',
    (faults) => faults.includes('kill') && faults.includes('partition'),
    ['restart', 'cut-or-pause'],
  ],
])('a bug that shows in %s keeps only the classes that it needs', async (_, fails, needs) => {
  expect(await findNeeds(fails)).toEqual(needs);
});
