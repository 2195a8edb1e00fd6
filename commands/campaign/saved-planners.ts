import { basename } from 'node:path';
import { parseArguments } from '../../plan/options/arguments.ts';
import { isPath } from '../../plan/registry/find-system.ts';
import { runOptions } from '../../plan/options.ts';
import { type ValueTrust, admitSystem, assertValuesTrusted } from '../shared/saved-data/trust.ts';
import { type Combination, type Planner, createPlanner } from './combinations.ts';

/** Where saved combinations came from, and what the user allowed them. */
export interface CampaignTrust extends ValueTrust {
  /** The values of `--system`. */
  readonly systems: readonly string[];
}

/**
 * Creates the planner of a combination that was read from a file or a queue. Throws `UsageError` if
 * its system or its values cannot be trusted.
 */
export async function createSavedPlanner(
  combination: Combination,
  trust: CampaignTrust,
): Promise<Planner> {
  const saved = getSavedSystem(combination);
  const named =
    trust.systems.find((each) => each === saved) ??
    trust.systems.find((each) => standsFor(each, saved));
  const planner = await createPlanner(combination, named ?? admitSystem(saved, trust.origin));
  assertValuesTrusted(planner.planFor(0), planner.parts.system, trust);
  return planner;
}

/** The value of `--system` in a combination. */
export function getSavedSystem({ words }: Combination): string {
  return parseArguments(runOptions, words).system;
}

/** Whether the user's `--system` means a saved one. A file may be in another directory. */
export function standsFor(named: string, saved: string): boolean {
  const isFile = (text: string): boolean => isPath(text) && !text.startsWith('maelstrom:');
  return named === saved || (isFile(named) && isFile(saved) && basename(named) === basename(saved));
}
