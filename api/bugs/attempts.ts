// One more run in search of a particular bug.
import { setImmediate } from 'node:timers/promises';
import type { Plan, Results } from '../../core/run/run.ts';
import type { Bug } from '../../diagnosis/bugs/identity.ts';
import {
  describeHidingBug,
  findHidingBug,
  isCheckedInFull,
  isRelated,
  listBugs,
  showsBug,
} from '../../diagnosis/bugs/run-bugs.ts';
import { simulate } from '../plan/simulate.ts';
import type { Parts } from '../registry/parts.ts';
import type { BugFile } from './bug-file.ts';
import { findRemembered, isKnown } from './project-bugs.ts';

/** The bug that a search is about, and the other bugs that its project remembers. */
export interface Target {
  readonly bug: Bug;
  readonly remembered: readonly BugFile[];
}

/**
 * A run that shows only other, known bugs has `passed` if it would have shown the target too. It is
 * `inconclusive` otherwise, and so is a run without a verdict and without a doubt.
 */
export type AttemptOutcome = 'recurred' | 'other-bug' | 'doubt' | 'passed' | 'inconclusive';

/** Whether a run shows the target, and not only a vague failure that belongs to another known bug. */
export function showsTarget(results: Results, target: Target): boolean {
  const related = listBugs(results).filter((each) => isRelated(each, target.bug));
  if (related.length === 0) return showsBug(results, target.bug);
  return related.some((each) => !isOtherKnownBug(each, target));
}

export function isOtherKnownBug(bug: Bug, { bug: own, remembered }: Target): boolean {
  const file = findRemembered(remembered, bug);
  return file?.status === 'known' && file !== findRemembered(remembered, own);
}

export function judgeAttempt(results: Results, target: Target): AttemptOutcome {
  if (showsTarget(results, target)) return 'recurred';
  if (listBugs(results).some((bug) => !isKnown(target.remembered, bug))) return 'other-bug';
  if (results.findings?.some(({ status }) => status === 'doubt') === true) return 'doubt';
  return explainInconclusive(results, target) === undefined ? 'passed' : 'inconclusive';
}

/** Says why a run without the target is no evidence against it, or returns undefined if it is. */
export function explainInconclusive(results: Results, { bug }: Target): string | undefined {
  if (results.valid === 'unknown') return results.reason;
  const hiding = findHidingBug(bug, {
    bugs: listBugs(results),
    isComplete: isCheckedInFull(results),
  });
  return hiding && describeHidingBug(hiding);
}

/** Simulates a plan without saving it. */
export async function simulateAttempt(plan: Plan, parts: Parts): Promise<Results> {
  // A simulation may never give the event loop a turn, in which a signal arrives.
  await setImmediate();
  return (await simulate(plan, { parts })).results;
}
