// Decides which remembered bug a failure counts as. This is the only place that compares bugs, and a
// match that is too wide lets a gate pass, so every match also says whether it is certain.
import type { FaultClass } from '../../core/faults/fault-class.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { includesFormer } from './former-identity.ts';
import { type Bug, formatIdentity, isDoubt, isSameBug } from './identity.ts';
import { type Judged, type ShownBug, isUnexplained, listBugsAndDoubts } from './run-bugs.ts';

/** The failures that count as one bug: those with its identity that also meet these conditions. */
export interface BugPattern extends Bug {
  /** The classes of faults that a run must have had before its violation. Only an approximate bug has it. */
  readonly needs?: readonly FaultClass[] | undefined;
  /** A text that a node must have logged. It makes the bug exact, and `needs` then only tells seeds how to avoid it. */
  readonly logLine?: string | undefined;
  /** Set if `identity` is one of 0.4.0. */
  readonly isFormer?: true | undefined;
}

export interface RememberedBug extends BugPattern {
  /** A `known` bug does not fail a campaign. A `fixed` one is a regression test. */
  readonly status: 'known' | 'fixed';
}

/** Returns a string that is equal exactly for patterns that cover the same failures. */
export function formatPattern({ identity, needs, logLine }: BugPattern): string {
  const condition = logLine ?? needs;
  return formatIdentity(identity) + (condition === undefined ? '' : JSON.stringify(condition));
}

export function covers(pattern: BugPattern, bug: ShownBug): boolean {
  const { needs = [], logLine } = pattern;
  if (!hasIdentityOf(pattern, bug)) return false;
  return logLine === undefined
    ? needs.every((each) => bug.faultClasses?.includes(each) === true)
    : bug.logLines?.includes(logLine) === true;
}

function hasIdentityOf(pattern: BugPattern, bug: ShownBug): boolean {
  const { identity } = pattern;
  if (pattern.isFormer === true)
    return includesFormer(identity, bug.formerIdentity ?? bug.identity);
  // A crash is only a doubt if a fault may explain it, but it is still the same place in the program.
  const isSamePlace =
    isDoubt(bug) && bug.isApproximate !== true && identity.failure === bug.identity.failure;
  return isSamePlace || isSameBug(pattern, bug);
}

/** Whether a failure that a pattern covers is known to be that bug, and not another with the same symptom. */
export function isCertain(pattern: BugPattern, bug: ShownBug): boolean {
  if (pattern.logLine !== undefined) return true;
  if (bug.isApproximate === true) return false;
  return pattern.isFormer !== true || isSameBug(pattern, bug);
}

/**
 * Returns the remembered bug that a failure counts as. A certain match comes first. Among the others, a
 * known bug is likelier than the return of a fixed one, and so is the bug that needs more.
 */
export function findRemembered<File extends RememberedBug>(
  files: readonly File[],
  bug: ShownBug,
): File | undefined {
  const rank = (file: File): number[] => {
    const isSure = isCertain(file, bug);
    return [
      Number(file.logLine !== undefined),
      Number(isSure),
      Number(file.isFormer === true && isSameBug(file, { identity: getFormerIdentity(bug) })),
      Number(file.status === (isSure ? 'fixed' : 'known')),
      file.needs?.length ?? 0,
    ];
  };
  const compare = (one: File, other: File): number => {
    const ranks = rank(one);
    return rank(other).reduce((order, each, at) => order || each - (ranks[at] ?? 0), 0);
  };
  return files.filter((file) => covers(file, bug)).sort(compare)[0];
}

function getFormerIdentity({ identity, formerIdentity = identity }: ShownBug): Bug['identity'] {
  return formerIdentity;
}

export function isKnown(files: readonly RememberedBug[], bug: ShownBug): boolean {
  return findRemembered(files, bug)?.status === 'known';
}

/** Says why it is undecided whether a failure is a known bug, or returns undefined if that is decided. */
export function explainUndecided(
  files: readonly RememberedBug[],
  bug: ShownBug,
): string | undefined {
  const { unreadSignal } = bug;
  if (unreadSignal === undefined || findRemembered(files, bug) !== undefined) return undefined;
  const start = signatures.fatalSignal(unreadSignal, '');
  const known = files.find(
    ({ status, identity }) => status === 'known' && identity.failure.startsWith(start),
  );
  return (
    known &&
    `a crash may be a known bug (${known.title}), but has no stack; install GDB, with which the simulator reads the stack of a crash`
  );
}

/**
 * Whether a failure is the bug that a command follows. This is wider than `covers` only for a bug of an
 * older version, which may have been a later wrong result of its run, or have only a signature.
 */
export function isFollowed(pattern: BugPattern, bug: ShownBug): boolean {
  const { identity } = pattern;
  const former = [getFormerIdentity(bug), ...(bug.consequences ?? [])];
  if (isUnexplained(pattern))
    return [bug.identity, ...former].some(({ failure }) => failure === identity.failure);
  if (pattern.isFormer !== true || pattern.logLine !== undefined) return covers(pattern, bug);
  return former.some((each) => includesFormer(identity, each) || includesFormer(each, identity));
}

export function showsBug(results: Judged, pattern: BugPattern): boolean {
  return listBugsAndDoubts(results).some((each) => isFollowed(pattern, each));
}
