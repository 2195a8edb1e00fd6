// Decides which remembered bug a failure counts as. This is the only place that compares bugs, and a
// match that is too wide lets a gate pass, so every match also says whether it is certain.
import type { FaultClass } from '../../core/faults/fault-class.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Bug } from '../../core/verdict/bug.ts';
import { type BugSymptom, formatIdentity, isDoubt, isSameBug } from './identity.ts';
import { type Judged, type ShownBug, isUnexplained, listBugsAndDoubts } from './run-bugs.ts';
import { sameData } from '../../core/collections/same-data.ts';

/** The failures that count as one bug: those with its identity that also meet these conditions. */
export interface BugPattern extends Bug {
  /** The classes of faults that a run must have had before its violation. Only an approximate bug has it. */
  readonly needs?: readonly FaultClass[] | undefined;
  /** A text that a node must have logged. It makes the bug exact, and `needs` then only tells seeds how to avoid it. */
  readonly logLine?: string | undefined;
  /** If present, a failure with one of these symptoms is covered, and no other approximate one. The first is the likeliest. */
  readonly symptoms?: readonly BugSymptom[] | undefined;
  /** A regular expression for the failures that it covers, if its identity does not tell them apart. */
  readonly failurePattern?: string | undefined;
}

export interface RememberedBug extends BugPattern {
  /** A `known` bug does not fail a campaign. An `open` one excuses nothing. A `fixed` one is a regression test. */
  readonly status: 'known' | 'open' | 'fixed';
}

/** Returns a string that is equal exactly for patterns that cover the same failures. */
export function formatPattern({ identity, needs, logLine, symptoms }: BugPattern): string {
  const conditions = [logLine ?? needs, symptoms].filter((each) => each !== undefined);
  return formatIdentity(identity) + conditions.map((each) => JSON.stringify(each)).join('');
}

export function covers(pattern: BugPattern, bug: ShownBug): boolean {
  const { needs = [], logLine } = pattern;
  if (!hasIdentityOf(pattern, bug)) return false;
  return logLine === undefined
    ? needs.every((each) => bug.faultClasses?.includes(each) === true)
    : bug.logLines?.includes(logLine) === true;
}

/** If such a bug were known, no campaign could fail for a wrong result. */
export function coversEveryWrongResult(pattern: BugPattern): boolean {
  const { identity, needs, logLine, symptoms } = pattern;
  const isSymptom = isSameBug({ identity }, { identity: { failure: signatures.wrongResult } });
  return isSymptom && needs?.length === 0 && (logLine ?? symptoms) === undefined;
}

/** Whether several bugs can have this pattern, so that only their plans tell their files apart. */
export function mayBeSeveralBugs({ needs, logLine }: BugPattern): boolean {
  return needs !== undefined && logLine === undefined;
}

function hasIdentityOf(pattern: BugPattern, bug: ShownBug): boolean {
  const { identity, symptoms, failurePattern } = pattern;
  if (failurePattern !== undefined && new RegExp(failurePattern, 'u').test(bug.identity.failure))
    return true;
  if (symptoms?.some((each) => hasSymptom(bug, each)) === true) return true;
  if (symptoms !== undefined && bug.isApproximate === true) return false;
  // A crash is only a doubt if a fault may explain it, but it is still the same place in the program.
  const isSamePlace =
    isDoubt(bug) && bug.isApproximate !== true && identity.failure === bug.identity.failure;
  return isSamePlace || isSameBug(pattern, bug);
}

/** Whether a failure that a pattern covers is known to be that bug, and not another with the same symptom. */
export function isCertain(pattern: BugPattern, bug: ShownBug): boolean {
  if (pattern.logLine !== undefined) return true;
  if (bug.isApproximate === true) return false;
  return pattern.symptoms === undefined || isSameBug(pattern, bug);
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
      Number(hasSymptom(bug, file.symptoms?.[0])),
      Number(file.status === (isSure ? 'fixed' : 'known')),
      file.needs?.length ?? 0,
    ];
  };
  const compare = (one: File, other: File): number => {
    const ranks = rank(one);
    return rank(other).reduce((order, each, at) => order || each - (ranks[at] ?? 0), 0);
  };
  return files.filter((file) => claimsFailures(file) && covers(file, bug)).sort(compare)[0];
}

/** Any other file says too little about a failure, which is then new. Only its own plan finds its bug. */
function claimsFailures(file: RememberedBug): boolean {
  return file.status === 'known' || (file.status === 'fixed' && !coversEveryWrongResult(file));
}

function hasSymptom({ symptom }: ShownBug, wanted: BugSymptom | undefined): boolean {
  return symptom !== undefined && sameData(symptom, wanted);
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
 * Whether a failure is the bug that a command follows. This is wider than `covers` for a bug of which only
 * a signature or a symptom is known, which may show in another way, or as a later wrong result of its run.
 */
export function isFollowed(pattern: BugPattern, bug: ShownBug): boolean {
  if (isUnexplained(pattern)) return hasSignature(bug, pattern.identity.failure);
  const [symptom] = pattern.logLine === undefined ? (pattern.symptoms ?? []) : [];
  return covers(pattern, bug) || (symptom !== undefined && hasSignature(bug, symptom.failure));
}

function hasSignature({ identity, symptom, consequences = [] }: ShownBug, wanted: string): boolean {
  return [identity.failure, symptom?.failure, ...consequences].includes(wanted);
}

export function showsBug(results: Judged, pattern: BugPattern): boolean {
  return listBugsAndDoubts(results).some((each) => isFollowed(pattern, each));
}
