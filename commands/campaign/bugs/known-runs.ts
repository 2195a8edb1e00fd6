// Whether the known bugs of a project account for everything that a run has shown.
import { hidesWrongResults } from '../../../diagnosis/bugs/attempts.ts';
import { type RememberedBug, explainUndecided, isKnown } from '../../../diagnosis/bugs/matching.ts';
import { type Digest, listDigestBugs } from '../digest.ts';

export interface KnownRun {
  /**
   * - `known-bugs`: it has failed, and none of its bugs is new.
   * - `known-doubts`: it is unknown only because of known doubts.
   */
  readonly kind: 'known-bugs' | 'known-doubts' | 'other';
  /** Whether what is known kept the run from showing another bug. It is inconclusive then. */
  readonly isSpoiled: boolean;
  /** The signatures of its known doubts. */
  readonly knownDoubts: readonly string[];
  /** Its other doubts, which include that a crash may or may not be a known one. */
  readonly doubts: readonly string[];
}

export function assessKnownBugs(digest: Digest, files: readonly RememberedBug[]): KnownRun {
  const bugs = listDigestBugs(digest);
  const unknown = bugs.filter((bug) => !isKnown(files, bug));
  const undecided = unknown.flatMap((bug) => explainUndecided(files, bug) ?? []);
  const knownDoubts = (digest.doubts ?? [])
    .filter((doubt) => isKnown(files, doubt))
    .map(({ identity }) => identity.failure);
  const doubts = [
    ...undecided,
    ...listDoubtKinds(digest).filter((kind) => !knownDoubts.includes(kind)),
  ];
  const other = { kind: 'other', isSpoiled: false, knownDoubts, doubts } as const;
  if (bugs.length > 0) {
    if (undecided.length < unknown.length) return other;
    const isSpoiled = digest.isCheckedInFull !== true || bugs.some(hidesWrongResults);
    return { ...other, kind: 'known-bugs', isSpoiled };
  }
  const isAccepted =
    digest.gap === 'incomplete-run' && knownDoubts.length > 0 && doubts.length === 0;
  if (!isAccepted) return other;
  // An exact doubt is a crash or a logged error. One that ends the run leaves a further doubt, such as an outage.
  const isSpoiled = (digest.doubts ?? []).some(({ isApproximate }) => isApproximate === true);
  return { ...other, kind: 'known-doubts', isSpoiled };
}

/** Lists the signatures of all doubts of a run, also of those that a project cannot remember. */
export function listDoubtKinds({ gap, kind = '', otherFindings = [] }: Digest): string[] {
  const others = otherFindings.filter(({ status }) => status === 'doubt');
  return [...(gap === 'incomplete-run' ? [kind] : []), ...others.map((each) => each.kind)];
}
