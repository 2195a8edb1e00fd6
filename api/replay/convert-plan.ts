import { type WorldName, formatWorld } from '../../core/cluster.ts';
import type { Plan } from '../../core/run.ts';
import { defaultOf } from '../../core/settings.ts';
import { type Nemesis, isAvailableIn, listSupportingWorlds } from '../../core/nemesis.ts';
import { defaultConditions } from '../../worlds/simulator/conditions.ts';
import type { System } from '../../core/system.ts';
import { getNemeses } from '../registry/parts.ts';
import { assertWorldSupported, listIneffectiveSettings } from '../worlds/compatibility.ts';
import { plural } from '../../reports/format.ts';

/**
 * A plan converted for another world, with one line in `left` for each thing that the world cannot
 * reproduce.
 */
export interface ConvertedPlan {
  readonly plan: Plan;
  readonly left: readonly string[];
}

/**
 * Converts a plan to run in another environment (such as the simulator or Docker), keeping the
 * times of its operations and faults. Faults that the new environment does not support are dropped
 * and listed in `left`.
 */
export function convertPlan(plan: Plan, world: WorldName, system: System): ConvertedPlan {
  if (plan.world === world) return { plan, left: [] };
  assertWorldSupported(system, world);
  const { conditions, ...rest } = plan;
  const nemeses = getNemeses(system);
  const isSupported = (kind: string, variant?: string): boolean => {
    const nemesis = nemeses[kind];
    return nemesis === undefined || isAvailableIn(world, nemesis, variant);
  };
  const elsewhere = listIneffectiveSettings(system, plan.settings, world);
  const left = [
    ...elsewhere.map(({ name }) => `the setting ${name}=${plan.settings[name] ?? ''}`),
    ...describeUnsupportedFaults(plan, nemeses, world),
    ...(conditions === undefined ? [] : [`the simulated ${describeConditions(conditions)}`]),
    ...(world === 'sim'
      ? [`network and disk delays and clock errors: the simulation has almost none`]
      : []),
  ];
  return {
    plan: {
      ...rest,
      world,
      settings: {
        ...plan.settings,
        ...Object.fromEntries(elsewhere.map((spec) => [spec.name, defaultOf(spec, plan.settings)])),
      },
      nemesis: plan.nemesis.filter((name) => {
        const [kind = name, variant] = name.split(':');
        return isSupported(kind, variant);
      }),
      faults: plan.faults.filter(({ kind, variant }) => isSupported(kind, variant)),
      ...(world === 'sim' ? { conditions: defaultConditions } : {}),
    },
    left,
  };
}

function describeUnsupportedFaults(
  { faults }: Plan,
  nemeses: Readonly<Record<string, Nemesis>>,
  world: WorldName,
): string[] {
  const counts = new Map<string, number>();
  for (const { kind, variant } of faults) {
    const nemesis = nemeses[kind];
    if (nemesis === undefined || isAvailableIn(world, nemesis, variant)) continue;
    const name = isAvailableIn(world, nemesis) ? `${kind}:${variant}` : kind;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].map(([name, count]) => {
    const nemesis = nemeses[name];
    const where = nemesis === undefined ? undefined : listSupportingWorlds(nemesis)?.join(' or ');
    const only = where === undefined ? '' : ` (only ${where})`;
    return `${plural(count, `${name} fault`)}, which ${formatWorld(world)} cannot inject${only}`;
  });
}

/** Describes simulated conditions, such as `network (0.2–20 ms, loss 3 %), disks (…)`. */
function describeConditions({ network, disk, clocks }: NonNullable<Plan['conditions']>): string {
  const formatRate = (name: string, value: number): string[] =>
    value === 0 ? [] : [`${name} ${(100 * value).toFixed(1)} %`];
  const impairments = [
    `${network.delayMs.join('–')} ms`,
    ...formatRate('loss', network.loss),
    ...formatRate('duplication', network.duplication),
    ...formatRate('reordering', network.reordering),
  ];
  const parts = [
    `network (${impairments.join(', ')})`,
    `disks (a sync takes ${disk.syncMs.join('–')} ms)`,
    ...formatRate('clocks that drift up to', clocks.drift),
  ];
  return parts.join(', ');
}
