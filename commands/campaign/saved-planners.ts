import { basename } from 'node:path';
import { parseArguments } from '../../plan/options/arguments.ts';
import { isPath } from '../../plan/registry/find-system.ts';
import { runOptions } from '../../plan/options.ts';
import { type ValueTrust, admitSystem, assertValuesTrusted } from '../shared/saved-data/trust.ts';
import { computeFingerprint } from '../../plan/fingerprint.ts';
import { UsageError } from '../../core/failure.ts';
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

/** Throws `UsageError` unless new runs of a saved combination would test the program of its earlier runs. */
export function assertSameProgram(planner: Planner, remedy: string): void {
  const { combination, parts } = planner;
  if (combination.fingerprint === undefined) return;
  const found = computeFingerprint(parts.system, planner.planFor(0));
  if (found === combination.fingerprint) return;
  throw new UsageError(
    `expected the program with which the campaign began, but ${parts.system.name} or its system file has changed (fingerprint ${found ?? 'none'} instead of ${combination.fingerprint}); ${remedy}`,
  );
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
