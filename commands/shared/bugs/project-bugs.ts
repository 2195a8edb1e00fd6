// Which of a project's bugs apply to a run.
import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryParseExactJson } from '../../../core/exact-json.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { isObject } from '../../../core/json.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { Plan } from '../../../core/run/run.ts';
import { maskData, maskSecrets } from '../../../core/secrets/mask.ts';
import type { System } from '../../../core/system/system.ts';
import {
  type BugPattern,
  formatPattern,
  mayBeSeveralBugs,
} from '../../../diagnosis/bugs/matching.ts';
import { isDataRace } from '../../../diagnosis/bugs/identity.ts';
import { isFile } from '../../../results/kinds.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import type { Target } from '../../../diagnosis/bugs/attempts.ts';
import { findBugDirectory, getBugDirectory, readBugDirectory } from './bug-directory.ts';
import type { BugFile } from './bug-file.ts';
import type { SeedPlan } from './seed-plan.ts';

/**
 * What is under test. A bug that is known with one setting says nothing about another: a store that
 * loses writes with `sync=off` must not be allowed to do so with `sync=on`.
 */
export interface BugScope {
  readonly system: System;
  /** See `listChangedSettings`. */
  readonly settings: Settings;
}

/** Far larger than any bug file, and smaller than most histories. */
const maxSniffedBytes = 100_000;

/** Whether an argument names a bug file, and not a history. One in a directory of bugs may be damaged. */
export function isBugFile(path: string): boolean {
  if (!isFile(path)) return false;
  if (findBugDirectory(path) !== undefined) return true;
  if (statSync(path).size > maxSniffedBytes) return false;
  const content = tryParseExactJson(readTextFile(path));
  return isObject(content) && 'identity' in content && 'plan' in content;
}

/** Reads the remembered bugs of a scope. Throws `UsageError` if any file of their directory is invalid. */
export async function readProjectBugs(scope: BugScope): Promise<readonly BugFile[]> {
  const { files } = await readBugDirectory(getBugDirectory(scope.system));
  return selectBugs(files, scope);
}

/** Selects the files of a scope. If a merge has left two for one bug, the stricter one counts. */
export function selectBugs(files: readonly BugFile[], scope: BugScope): readonly BugFile[] {
  const own = files.filter(
    (file) => file.system === nameSystem(scope.system) && hasSettingsOf(file, scope),
  );
  const strictness: readonly BugFile['status'][] = ['fixed', 'open', 'known'];
  return [...Map.groupBy(own, formatFileIdentity).values()].flatMap((same) =>
    same
      .toSorted((one, other) => strictness.indexOf(one.status) - strictness.indexOf(other.status))
      .slice(0, 1),
  );
}

/** Returns a string that is equal for two files of one bug. */
export function formatFileIdentity(bug: BugPattern & { readonly plan: SeedPlan }): string {
  const { workload, flags } = maskData(bug.plan);
  return formatPattern(bug) + (mayBeSeveralBugs(bug) ? JSON.stringify([workload, flags]) : '');
}

export function hasSettingsOf(bug: BugFile, { settings }: BugScope): boolean {
  return isDeepStrictEqual(bug.settings, { ...settings });
}

/** Lists the log lines that some bugs name. */
export function listLogLines(bugs: readonly BugPattern[]): string[] {
  return [...new Set(bugs.flatMap(({ logLine }) => logLine ?? []))].sort();
}

/** Returns a plan whose results say which of these bugs' log lines have occurred, and whether it could detect their races. */
export function watchBugs(plan: Plan, bugs: readonly BugPattern[]): Plan {
  const watchedLines = listLogLines(bugs);
  return {
    ...plan,
    ...(watchedLines.length > 0 && { watchedLines }),
    ...(bugs.some(isDataRace) && { watchesRaces: true }),
  };
}

/** Returns a plan whose simulation goes on after a violation. */
export function planFullSimulation(plan: Plan): Plan {
  const { stopsEarly: _, ...full } = plan;
  return worldTraits[plan.world].hasVirtualTime ? full : plan;
}

/** Prepares a plan for the search of one bug. A run that a known bug has ended could not count for it. */
export function planSearch(plan: Plan, { bug, remembered }: Target): Plan {
  const hasOtherKnown = remembered.some(
    (each) => each.status === 'known' && formatPattern(each) !== formatPattern(bug),
  );
  return watchBugs(hasOtherKnown ? planFullSimulation(plan) : plan, [bug, ...remembered]);
}

/** Names a system as a bug file does, without a path that is specific to one checkout. */
export function nameSystem({ file, name }: System): string {
  return file === undefined ? maskSecrets(name) : `./${basename(file.path)}`;
}

/** Returns a string that is equal exactly for equal scopes. */
export function formatScope({ system, settings }: BugScope): string {
  const entries = Object.entries(settings).sort(([one], [other]) => (one < other ? -1 : 1));
  return JSON.stringify([getBugDirectory(system), nameSystem(system), entries]);
}

/** Returns a string that is equal exactly for one bug of one scope. */
export function formatScopedPattern(scope: BugScope, bug: BugPattern): string {
  return `${formatScope(scope)} ${formatPattern(bug)}`;
}

/** The end of a title names the file or the function, so most titles should fit. */
const maxTitleLength = 90;

/** Returns the path for a new bug file. Two people who remember the same bug get the same suffix. */
export function chooseBugPath(
  scope: BugScope,
  bug: BugPattern & { readonly plan: SeedPlan },
): string {
  const words =
    maskSecrets(bug.title)
      .toLowerCase()
      .match(/[a-z\d]+/gu) ?? [];
  const title = words.join('-').slice(0, maxTitleLength).replace(/-$/u, '');
  const named = [nameSystem(scope.system), scope.settings, formatFileIdentity(bug)];
  const suffix = hash('sha256', JSON.stringify(named)).slice(0, 6);
  return join(getBugDirectory(scope.system), `${title || 'bug'}-${suffix}.json`);
}
