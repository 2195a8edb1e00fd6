import type { Plan } from '../../../core/run/run.ts';
import { parseArguments } from '../../../plan/options/arguments.ts';
import { getBundledParts } from '../../../plan/registry/parts.ts';
import { runOptions } from '../../../plan/options.ts';
import { createPlan } from '../../../plan/plan.ts';

/** A few virtual seconds on three nodes, which is enough to detect stale reads. */
export const smallRunArgs = '--nodes 3 --rate 50 --time 4s --nemesis-interval 1s --swarm off'.split(
  ' ',
);

/** Creates the plan of a short simulated register run, with additional command-line arguments. */
export function smallPlan(seed: number, ...args: readonly string[]): Plan {
  const options = parseArguments(runOptions, [...smallRunArgs, ...args]);
  return createPlan(getBundledParts('register', options.system), 'sim', { ...options, seed });
}
