// A campaign knows how rare a failure is, but a replay sees only one of its runs, often on another
// machine. The campaign therefore leaves its counts in each failing run that it saves.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { blameInput, throwUsageError } from '../../core/failure.ts';
import { isObject } from '../../core/json.ts';
import { type Bug, type BugIdentity, findIncluding } from '../../diagnosis/bugs/identity.ts';
import {
  jsonArtifact,
  planFile,
  readJson,
  tryWriteArtifacts,
} from '../../results/run-directory.ts';
import type { SavedRun } from '../run/open-run.ts';
import { type MeasuredPlan, parseMeasuredPlan } from './measured-plan.ts';

export const ratesFile = 'rates.json';

/** How often each combination of a campaign showed a bug, including those that never did. */
export interface BugRates {
  readonly identity: BugIdentity;
  readonly campaigns: readonly MeasuredPlan[];
}

/** Writes no file for no bugs. Resolves with a message if the file could not be written. */
export async function writeRates(
  path: string,
  bugs: readonly BugRates[],
): Promise<readonly string[]> {
  if (bugs.length === 0) return [];
  return await tryWriteArtifacts({ path }, [jsonArtifact(ratesFile, { schema: 1, bugs })]);
}

/** Reads the rates of a run's bugs. There are none if no campaign is known to have found the run. */
export async function readRates(saved: SavedRun, store: string): Promise<readonly BugRates[]> {
  const path = [saved.directory.path, ...(await listTwins(saved, store))]
    .map((directory) => join(directory, ratesFile))
    .find((each) => existsSync(each));
  if (path === undefined) return [];
  const content = await readJson(path).catch(throwUsageError);
  return blameInput(`expected the counts of a campaign in ${path}`, () => parseRates(content));
}

export function selectRates(rates: readonly BugRates[], bug: Bug): readonly MeasuredPlan[] {
  return findIncluding(rates, bug)?.campaigns ?? [];
}

function parseRates(content: unknown): BugRates[] {
  if (!isObject(content) || content.schema !== 1 || !Array.isArray(content.bugs))
    throw new Error('got something else');
  return (content.bugs as readonly BugRates[]).map(({ identity, campaigns }) => ({
    identity: { ...identity },
    campaigns: campaigns.map(parseMeasuredPlan),
  }));
}

/**
 * Lists the runs of the store that have rates and the same command. Someone who runs the `reproduce`
 * line of a campaign has not found a failure that every seed shows.
 */
async function listTwins({ test }: SavedRun, store: string): Promise<string[]> {
  const parent = join(store, basename(test.name));
  const names = await readdir(parent).catch(() => []);
  const twins: string[] = [];
  for (const name of names.filter((each) => existsSync(join(parent, each, ratesFile)))) {
    const other = await readJson(join(parent, name, planFile)).catch(() => null);
    if (isObject(other) && other.command === test.command) twins.push(join(parent, name));
  }
  return twins;
}
