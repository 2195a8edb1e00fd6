import type { WorldName } from '../../core/cluster/cluster.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import { parseArguments } from '../../plan/options/arguments.ts';
import { getBundledSystem } from '../../plan/registry/find-system.ts';
import { type Parts, resolveParts } from '../../plan/registry/parts.ts';
import { defaultRunOptions, runOptions } from '../../plan/options.ts';
import { createPlan } from '../../plan/plan.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

/** The options of a run of a bundled system that differ from the defaults. */
export type PlanChoices = Partial<Parameters<typeof createPlan>[2]> & {
  readonly system?: string;
  readonly workload?: string | undefined;
};

export function planBundled(choices: PlanChoices, world: WorldName = 'sim'): Plan {
  return createPlan(findParts(choices), world, { ...defaultRunOptions, ...choices });
}

/** Plans a simulated run from the workload and the flags of `dtest run`. */
export function planCommand(commandLine: string): Plan {
  const [workload, ...args] = commandLine.split(' ');
  return planBundled({ workload, ...parseArguments(runOptions, args) });
}

/** Simulates a bundled system after a change, such as a defect of its clients or its protocol. */
export async function simulateChanged(
  change: (system: System) => System,
  choices: PlanChoices,
): Promise<Results> {
  const { workload, system } = findParts(choices);
  const parts = { workload, system: change(system) };
  const plan = createPlan(parts, 'sim', { ...defaultRunOptions, ...choices });
  return (await simulate(plan, { parts })).results;
}

function findParts({ workload, system = defaultRunOptions.system }: PlanChoices): Parts {
  return resolveParts(workload, getBundledSystem(system));
}
