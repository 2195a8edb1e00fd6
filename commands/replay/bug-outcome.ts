// What the runs of a replay mean for the bug that it looked for, and which other bugs they met.
import { messageOf } from '../../core/failure.ts';
import type { Results } from '../../core/run/run.ts';
import {
  type AttemptOutcome,
  judgeAttempt,
  mayBeTarget,
  summarizeAttempt,
} from '../../diagnosis/bugs/attempts.ts';
import type { Bug } from '../../core/verdict/bug.ts';
import { formatIdentity } from '../../diagnosis/bugs/identity.ts';
import { findLeadingBugNumber } from '../../diagnosis/bugs/subject.ts';
import { explainUndecided, isCertain, isKnown } from '../../diagnosis/bugs/matching.ts';
import { type RunBug, listBugs, listBugsAndDoubts } from '../../diagnosis/bugs/run-bugs.ts';
import { formatBugAddress } from '../../reports/replay-command.ts';
import { writeBugFile } from '../shared/bugs/bug-file.ts';
import { formatConfirmCommand } from '../shared/bugs/replay-arguments.ts';
import type { RunResult } from '../shared/runs/run-result.ts';
import type { FollowedBug, ReplaySource } from './saved-source.ts';

/** The bug that a replay looked for. */
export interface ReplayedBug extends Bug {
  /** The number of runs that showed it. */
  readonly failures: number;
  /** The first of those runs. Absent if there is none. */
  readonly path?: string;
  /** The other bugs that the runs showed. */
  readonly others: readonly OtherBug[];
}

export interface OtherBug extends Bug {
  /** The first run that showed it. */
  readonly path: string;
  /** Its place among the bugs of that run, from 1. */
  readonly bugNumber: number;
  /** Whether the project remembers it as known, so that it does not fail the replay. */
  readonly isKnown: boolean;
}

export function judgeRun(run: Results, followed: FollowedBug): AttemptOutcome {
  return judgeAttempt(summarizeAttempt(run), followed);
}

export function summarizeBug(followed: FollowedBug, runs: readonly RunResult[]): ReplayedBug {
  const { identity, title } = followed.bug;
  const failures = runs.flatMap((run) => findFollowed(run, followed) ?? []);
  const first = runs.find((run) => findFollowed(run, followed) !== undefined);
  const isApproximate =
    failures.length > 0 && !failures.some((bug) => isCertain(followed.bug, bug));
  return {
    identity,
    title,
    ...(isApproximate && { isApproximate }),
    failures: failures.length,
    ...(first && { path: first.path }),
    others: listOtherBugs(followed, runs),
  };
}

function findFollowed(run: RunResult, followed: FollowedBug): RunBug | undefined {
  return listBugsAndDoubts(run).find((bug) => mayBeTarget(bug, followed));
}

function listOtherBugs(followed: FollowedBug, runs: readonly RunResult[]): OtherBug[] {
  const { remembered } = followed;
  const all = runs.flatMap((run) =>
    listBugs(run).flatMap((bug, at) => {
      if (mayBeTarget(bug, followed) || explainUndecided(remembered, bug) !== undefined) return [];
      const { identity, title } = bug;
      const place = { path: run.path, bugNumber: at + 1 };
      return { identity, title, ...place, isKnown: isKnown(remembered, bug) };
    }),
  );
  const others = Map.groupBy(all, (bug) => `${bug.isKnown} ${formatIdentity(bug.identity)}`);
  return [...others.values()].flatMap((same) => same.slice(0, 1));
}

/** Returns the headline, unless that of the runs says it all, and a note for each other bug. */
export function describeBugs(
  followed: FollowedBug,
  runs: readonly RunResult[],
  isAnotherRun: boolean,
): { readonly reason: string | undefined; readonly notes: readonly string[] } {
  const bug = summarizeBug(followed, runs);
  const notes = bug.others.map(({ title, path, bugNumber, isKnown: isListed }) => {
    if (isListed) return `also seen, but known: ${title}`;
    const { run } = runs.find((each) => each.path === path) as RunResult;
    const address = formatBugAddress(path, bugNumber, findLeadingBugNumber(run));
    return `another bug: ${title}; follow it with dtest replay ${address}`;
  });
  const reason = describeOutcome(followed, bug);
  // Without an edit, the same seed is the same failure. After one, the symptom is all that is known.
  const isUnsure = reason === undefined && bug.isApproximate === true && isAnotherRun;
  const caveat = isUnsure ? ['the failure is this bug, or another with the same symptom'] : [];
  return { reason, notes: [...caveat, ...notes] };
}

function describeOutcome(followed: FollowedBug, bug: ReplayedBug): string | undefined {
  const { title, failures, others } = bug;
  if (failures === 0) {
    const other = others.find((each) => !each.isKnown);
    return (
      other &&
      `another bug: ${other.title}; the saved one (${title}) did not recur, but its fix is not confirmed until this one is fixed or remembered`
    );
  }
  const subject =
    bug.isApproximate === true ? 'this bug, or another with the same symptom,' : 'the bug';
  const file = followed.file ?? followed.coveringFile;
  if (file?.status === 'fixed') return `${subject} has returned: ${title}`;
  return followed.file !== undefined || others.length > 0
    ? `${subject} is still there: ${title}`
    : undefined;
}

/**
 * Turns a known or open bug into a regression test. If that were a further step for the user, forgetting it
 * would let the bug return as a known one. A fix by a flag is not in the project, and marks nothing.
 */
export async function markAsFixed(source: ReplaySource): Promise<string[]> {
  const { followed, isChanged, parts, plan } = source;
  const file = followed?.file ?? followed?.coveringFile;
  if (file === undefined || file.status === 'fixed' || isChanged === true) return [];
  if (followed?.file === undefined)
    return [`to make it a regression test, run ${formatConfirmCommand(file, parts.system, plan)}`];
  try {
    await writeBugFile({ ...file, status: 'fixed' });
    return [
      `the bug file now says "fixed"; commit it, and campaigns will fail if the bug returns: ${file.path}`,
    ];
  } catch (error) {
    return [`${file.path} could not be written (${messageOf(error)}); set its "status" to "fixed"`];
  }
}
