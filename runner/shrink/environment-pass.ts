import type { SimulatedEnvironment } from '../../core/simulation/environment.ts';
import type { Plan } from '../../core/run/run.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { Pass, Search } from './search.ts';

/**
 * Creates the shrink pass that resets the settings of the simulated network, disk and clocks to
 * their fault-free (`calm`) values. A setting that cannot be reset is halved repeatedly instead.
 */
export function environmentPass(calm: SimulatedEnvironment): Pass<Plan> {
  return {
    name: 'conditions',
    async run(search) {
      const all = search.best().conditions;
      if (all === undefined || (await tryWith(search, calm))) return;
      for (const part of ['network', 'disk', 'clocks'] as const) {
        for (const name of Object.keys(calm[part])) await calmDown(search, calm, [part, name]);
      }
    },
  };
}

type Place = readonly [part: 'network' | 'disk' | 'clocks', name: string];

async function calmDown(
  search: Search<Plan>,
  calm: SimulatedEnvironment,
  place: Place,
): Promise<void> {
  const wanted = valueAt(calm, place);
  const now = (): unknown => valueAt(search.best().conditions ?? calm, place);
  if (sameData(now(), wanted) || (await tryWith(search, changed(search, place, wanted)))) return;
  for (let value = now(); typeof value === 'number' && wanted === 0; value = now()) {
    const half = Math.floor(value * 500) / 1000;
    if (half === 0 || !(await tryWith(search, changed(search, place, half)))) return;
  }
}

async function tryWith(search: Search<Plan>, conditions: SimulatedEnvironment): Promise<boolean> {
  if (sameData(search.best().conditions, conditions)) return true;
  return search.attempt({ ...search.best(), conditions });
}

function valueAt(conditions: SimulatedEnvironment, [part, name]: Place): unknown {
  return (conditions[part] as unknown as Readonly<Record<string, unknown>>)[name];
}

function changed(search: Search<Plan>, [part, name]: Place, value: unknown): SimulatedEnvironment {
  const conditions = search.best().conditions as SimulatedEnvironment;
  return { ...conditions, [part]: { ...conditions[part], [name]: value } };
}
