import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import type { Exploration } from '../../core/run/exploration.ts';

/** Returns the outcome of an exploration, with the reason of the first scenario that decided it. */
export function getExplorationOutcome({ valid, scenarios, failedWith }: Exploration): Outcome {
  if (failedWith !== undefined) return failedWith;
  const deciding = scenarios.find((scenario) => scenario.valid === valid);
  const reason =
    deciding === undefined ? 'no scenario ran' : `${deciding.name}: ${deciding.reason}`;
  return { exitCode: exitCodes[valid], reason };
}
