// The bug that a command follows, and what its saved run says about it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import { findLoggedLines, listLinesOf } from '../../../diagnosis/bugs/exposure.ts';
import type { BugPattern } from '../../../diagnosis/bugs/matching.ts';
import { plural } from '../../../reports/format.ts';
import { type RunBug, listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { readNodeLogs } from '../../../histories/check/run-logs.ts';
import { historyFile } from '../../../results/run-directory.ts';
import { readLabelNs } from '../../../runner/logs/line-times.ts';
import { listRunArguments } from '../../../plan/command-line.ts';
import { findLeadingBugNumber } from '../../../diagnosis/bugs/subject.ts';
import type { SavedRun } from '../runs/open-run.ts';
import type { BugRates } from './campaign-rates.ts';
import { type BugScope, listLogLines } from './project-bugs.ts';
import { type SeedPlan, listChangedSettings, toPlanFlags } from './seed-plan.ts';

/** An argument such as `store/…#2`, which names the second bug of a run. */
export interface BugAddress {
  readonly run: string;
  /** Counts from 1. Default: the bug of the verdict, which is the earliest unless a replay has followed another. */
  readonly bugNumber?: number | undefined;
}

export function parseBugAddress(store: string, text: string): BugAddress {
  const [, run, digits] = /^(.+)#(\d+)$/su.exec(text) ?? [];
  const isPath = existsSync(text) || existsSync(join(store, text));
  return run === undefined || isPath ? { run: text } : { run, bugNumber: Number(digits) };
}

export function getLeadingBugNumber({ results, test: { facts } }: SavedRun): number {
  return results === undefined ? 1 : findLeadingBugNumber({ results, facts });
}

/** Returns undefined if the run did not fail. Throws `UsageError` if it has no bug of that number. */
export function selectBug(
  saved: SavedRun,
  bugNumber: number | undefined,
  list = listBugs,
): RunBug | undefined {
  const bugs = saved.results === undefined ? [] : list(saved.results);
  const bug = bugs[(bugNumber ?? getLeadingBugNumber(saved)) - 1];
  if (bug !== undefined || bugNumber === undefined) return bug;
  throw new UsageError(
    `expected a bug #${bugNumber} in ${saved.directory.path}, but that run shows ${plural(bugs.length, 'bug')}; leave out the number`,
  );
}

/** Adds the lines of these bugs that a saved run has logged. The run may be older than their files. */
export function addLogLines(bug: RunBug, saved: SavedRun, bugs: readonly BugPattern[]): RunBug {
  const logs = readNodeLogs(join(saved.directory.path, historyFile));
  const logged = findLoggedLines(listLogLines(bugs), logs, readLabelNs);
  return { ...bug, logLines: listLinesOf(logged, bug.cause?.violation) };
}

/** Returns the flags of a run, with everything that its seed chose except for the faults' times and targets. */
export function toSeedPlan(plan: Plan, system: System): SeedPlan {
  const [workload = '', ...words] = listRunArguments(plan, system);
  return { workload, flags: toPlanFlags(words) };
}

/** The seed of a campaign may choose settings too, and those are no part of the scope. */
export function findScope(plan: Plan, system: System, rates: BugRates | undefined): BugScope {
  const { flags } = rates?.campaigns[0] ?? toSeedPlan(plan, system);
  return { system, settings: listChangedSettings(flags, system) };
}
