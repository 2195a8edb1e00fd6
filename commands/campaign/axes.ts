import { toFlagName } from '../../plan/options/accept.ts';
import { type Expansion, createAxis, createSettingAxis, expandCombinations } from './expand.ts';
import type { PlanningProgress } from './plan-choice.ts';
import { type CampaignChoices, campaignPlanOptions, variedNames } from './options.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { extendPlanner } from './combinations.ts';

/**
 * Creates a planner for each combination of the options of a new campaign. Systems vary slowest,
 * then workloads, faults, settings and the remaining options.
 */
export async function planCombinations(
  options: CampaignChoices,
  progress?: PlanningProgress,
): Promise<Expansion> {
  const defaults = defaultValues(options);
  const expansion = await expandCombinations(
    [
      createAxis('system', options.systems),
      ...(options.workloads === undefined ? [] : [createAxis('workload', options.workloads)]),
      ...(options.world === campaignPlanOptions.world.default
        ? []
        : [createAxis('world', [options.world])]),
      createAxis('nemesis', options.nemesis, campaignPlanOptions.nemesis.separator),
      ...(options.set ?? []).map(createSettingAxis),
      ...variedNames.flatMap((name) => {
        const values = options[name] ?? defaults[name];
        return values === undefined ? [] : [createAxis(toFlagName(name), values)];
      }),
    ],
    progress,
    options.configured,
  );
  if (options.time !== undefined || defaults.time === undefined) return expansion;
  const planners = expansion.planners.map((each) => extendPlanner(each, { hasDefaultTime: true }));
  return { ...expansion, planners };
}

/**
 * Returns the default rate and duration. If seeds do not choose the load, a run has about 1,000
 * operations in a minute, because an unlimited rate would take hours. Otherwise many short runs
 * find more than a few long ones, because each gets new random choices; their length depends on the system.
 */
function defaultValues({
  swarm,
  mode,
  world,
}: CampaignChoices): Partial<Record<string, readonly string[]>> {
  const isRandomLoad = swarm?.every((value) => value === 'wide') && !mode?.includes('liveness');
  if (!isRandomLoad) return { rate: ['17'], time: ['60s'] };
  return worldTraits[world].hasVirtualTime ? {} : { time: ['60s'] };
}
