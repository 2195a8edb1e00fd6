// A campaign knows how rare a failure is, but a replay sees only one of its runs, often on another
// machine. The campaign therefore leaves its counts in each failing run that it saves.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { blameInput, throwUsageError } from '../../../core/failure.ts';
import { type FaultClass, faultClasses } from '../../../core/faults/fault-class.ts';
import { isObject } from '../../../core/json.ts';
import type { BugIdentity } from '../../../core/verdict/bug.ts';
import { isSameBug } from '../../../diagnosis/bugs/identity.ts';
import type { ShownBug } from '../../../diagnosis/bugs/run-bugs.ts';
import { jsonArtifact, readJson, tryWriteArtifacts } from '../../../results/run-directory.ts';
import type { SavedRun } from '../runs/open-run.ts';
import { type MeasuredPlan, parseMeasuredPlan } from './measured-plan.ts';
import { readTest } from '../readers/read-test.ts';
import { upgradeIdentity } from '../readers/upgrade-identity.ts';

export const ratesFile = 'rates.json';

/** How often each combination of a campaign showed a bug, including those that never did. */
export interface BugRates {
  readonly identity: BugIdentity;
  readonly campaigns: readonly MeasuredPlan[];
  /** The position of this run's combination among those. Absent if it was not recorded. */
  readonly ownAt?: number;
  /** For an approximate bug, the classes of faults that all of its failures had. */
  readonly needs?: readonly FaultClass[];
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

export function selectRates(rates: readonly BugRates[], bug: ShownBug): BugRates | undefined {
  return rates.find((each) => isSameBug(each, bug));
}

/**
 * Returns the counts of the combination to which a saved run belongs. The best of several combinations
 * would overstate the rate, so the worst must do for a run that does not name its own.
 */
export function findOwnRate(rates: BugRates | undefined): MeasuredPlan | undefined {
  const { campaigns = [], ownAt } = rates ?? {};
  const [rarest] = campaigns
    .filter(({ failures }) => failures > 0)
    .toSorted((one, other) => one.failures / one.times - other.failures / other.times);
  const own = ownAt === undefined ? rarest : campaigns[ownAt];
  if (own === undefined) return undefined;
  // The counts leave out the runs that avoided a known bug, and the saved run may be one of them.
  const counted = own.failures > 0 ? own : { ...own, failures: 1, times: own.times + 1 };
  return { ...counted, isSelected: true };
}

function parseRates(content: unknown): BugRates[] {
  if (!isObject(content) || content.schema !== 1 || !Array.isArray(content.bugs))
    throw new Error('got something else');
  return (content.bugs as readonly BugRates[]).map(({ identity, campaigns, ownAt, needs }) => ({
    identity: upgradeIdentity(identity).identity,
    campaigns: campaigns.map(parseMeasuredPlan),
    ...(ownAt !== undefined && { ownAt }),
    ...(needs && { needs: faultClasses.filter((each) => needs.includes(each)) }),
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
    const other = await readTest(join(parent, name)).catch(() => null);
    if (other?.command === test.command) twins.push(join(parent, name));
  }
  return twins;
}
