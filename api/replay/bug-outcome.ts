// What the runs of a replay mean for the bug that it looked for, and which other bugs they met.
import { messageOf } from '../../core/failure.ts';
import { type Bug, formatIdentity } from '../../diagnosis/bugs/identity.ts';
import { formatBugAddress } from '../../reports/replay-command.ts';
import { isRelated, isUnexplained, listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { isOtherKnownBug, showsTarget } from '../bugs/attempts.ts';
import { writeBugFile } from '../bugs/bug-file.ts';
import { findRemembered, isKnown } from '../bugs/project-bugs.ts';
import type { RunResult } from '../run/run-result.ts';
import type { FollowedBug, ReplaySource } from './saved-source.ts';

/** The bug that a replay looked for. */
export interface ReplayedBug extends Bug {
  /** The number of runs that showed it. */
  readonly failures: number;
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

export function summarizeBug(followed: FollowedBug, runs: readonly RunResult[]): ReplayedBug {
  const { identity, title } = followed.bug;
  const failures = runs.filter((run) => showsTarget(run, followed)).length;
  return { identity, title, failures, others: listOtherBugs(followed, runs) };
}

function listOtherBugs(followed: FollowedBug, runs: readonly RunResult[]): OtherBug[] {
  const { bug, remembered } = followed;
  // Of a failure that an older version saved, only the signature can be compared.
  const isOwn = (other: Bug): boolean =>
    isUnexplained(bug)
      ? other.identity.failure === bug.identity.failure
      : isRelated(other, bug) && !isOtherKnownBug(other, followed);
  const all = runs.flatMap((run) =>
    listBugs(run).map(({ identity, title }, at) => ({
      identity,
      title,
      path: run.path,
      bugNumber: at + 1,
      isKnown: isKnown(remembered, { identity, title }),
    })),
  );
  const others = Map.groupBy(
    all.filter((each) => !isOwn(each)),
    ({ identity }) => formatIdentity(identity),
  );
  return [...others.values()].flatMap((same) => same.slice(0, 1));
}

/** Returns the headline, unless that of the runs says it all, and a note for each other bug. */
export function describeBugs(
  followed: FollowedBug,
  runs: readonly RunResult[],
): { readonly reason: string | undefined; readonly notes: readonly string[] } {
  const bug = summarizeBug(followed, runs);
  const notes = bug.others.map(({ title, path, bugNumber, isKnown: isListed }) =>
    isListed
      ? `also seen, but known: ${title}`
      : `another bug: ${title}; follow it with dtest replay ${formatBugAddress(path, bugNumber)}`,
  );
  return { reason: describeOutcome(followed, bug), notes };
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
  const file = followed.file ?? findRemembered(followed.remembered, bug);
  if (file?.status === 'fixed') return `the bug has returned: ${title}`;
  return followed.file !== undefined || others.length > 0
    ? `the bug is still there: ${title}`
    : undefined;
}

/**
 * Turns a known bug into a regression test. If that were a further step for the user, forgetting it
 * would let the bug return as a known one. A fix by a flag is not in the project, and marks nothing.
 */
export async function markAsFixed({ followed, isChanged }: ReplaySource): Promise<string[]> {
  const file = followed && (followed.file ?? findRemembered(followed.remembered, followed.bug));
  if (file?.status !== 'known' || isChanged === true) return [];
  if (followed?.file === undefined)
    return [`to make it a regression test, run dtest replay ${formatBugAddress(file.path)}`];
  try {
    await writeBugFile({ ...file, status: 'fixed' });
    return [`${file.path} now says "fixed"; commit it, and campaigns will fail if the bug returns`];
  } catch (error) {
    return [`${file.path} could not be written (${messageOf(error)}); set its "status" to "fixed"`];
  }
}
