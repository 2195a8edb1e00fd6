import { expect, it } from 'vitest';
import { formatRunCommand } from '../../../plan/command-line.ts';
import { listFaultsOfClasses } from '../../../plan/leave-out-classes.ts';
import { type FaultClass, faultClasses } from '../../../core/faults/fault-class.ts';
import { createPlanner } from '../combinations.ts';
import { chooseAvoidedClasses } from './avoid-known.ts';

const seeds = Array.from({ length: 60 }, (_, seed) => seed);

it('half of the seeds, both odd and even, leave out something that each known bug needs', () => {
  const known: FaultClass[][] = [['cut-or-pause'], ['restart', 'lost-writes']];
  const avoiding = seeds.filter((seed) => chooseAvoidedClasses(known, seed).length > 0);
  expect(avoiding).toHaveLength(30);
  expect(new Set(avoiding.map((seed) => seed % 2)).size).toBe(2);
  expect(new Set(avoiding.map((seed) => chooseAvoidedClasses(known, seed).join()))).toEqual(
    new Set(['cut-or-pause,restart', 'cut-or-pause,lost-writes']),
  );
});

const cases = ['all', 'all,-clock', 'power,partition,kill', 'kill'].flatMap((nemesis) =>
  faultClasses.map((name) => ({ nemesis, name })),
);

it.each(cases)(
  'such a seed of --nemesis $nemesis has no fault of the class $name',
  async (each) => {
    const combination = { workload: 'rw', words: ['--nemesis', each.nemesis, '--swarm', 'wide'] };
    const plain = await createPlanner(combination);
    const planner = await createPlanner({ ...combination, knownNeeds: [[each.name]] });
    const { system } = planner.parts;
    const forbidden = listFaultsOfClasses(system, [each.name]);
    for (const seed of seeds) {
      const plan = planner.planFor(seed);
      if (chooseAvoidedClasses([[each.name]], seed).length === 0) {
        expect(plan).toEqual(plain.planFor(seed));
        continue;
      }
      const faults = plan.faults.map(({ kind, variant }) => `${kind}:${variant}`);
      expect(faults.filter((fault) => forbidden.includes(fault))).toEqual([]);
      expect(plan.nemesis.length === 0).toBe(each.nemesis === 'kill' && each.name === 'restart');
      expect(formatRunCommand(plan, system)).not.toContain(',-');
    }
  },
);

it.each<[string, FaultClass[]]>([
  ['kill:one', ['restart']],
  ['stop:all', ['restart']],
  ['power:torn', ['restart', 'lost-writes']],
  ['disk:full', ['restart', 'lost-writes']],
  ['disk:slow', ['cut-or-pause']],
  ['partition:bridge', ['cut-or-pause']],
  ['pause:leader', ['cut-or-pause']],
  ['ambush:isolate', ['cut-or-pause']],
  ['ambush:handover', [...faultClasses]],
  ['clock:jump', []],
])('%s can cause %j', async (fault, expected) => {
  const { system } = (await createPlanner({ workload: 'rw', words: [] })).parts;
  const causes = (name: FaultClass) => listFaultsOfClasses(system, [name]).includes(fault);
  expect(faultClasses.filter(causes)).toEqual(expected);
});
