// Counts the runs of each bug, and keeps the one that needs the mildest faults.
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { formatScopedPattern } from '../../shared/bugs/project-bugs.ts';
import { type FaultClass, intersectClasses } from '../../../core/faults/fault-class.ts';
import { formatIdentity } from '../../../diagnosis/bugs/identity.ts';
import { covers, findRemembered, isCertain, isKnown } from '../../../diagnosis/bugs/matching.ts';
import { listDigestBugs } from '../digest.ts';
import type { ResultLine } from '../result-line.ts';
import type { RunId } from '../run-order.ts';
import { chooseAvoidedClasses } from './avoid-known.ts';
import type { DigestBug } from './digest-bugs.ts';
import { assessKnownBugs } from './known-runs.ts';
import type { CampaignScope } from './scopes.ts';
import {
  type Occurrence,
  type ShortenedExample,
  byMildness,
  byQuality,
  listOccurrences,
} from './occurrences.ts';
import { addVariety } from './varieties.ts';
import { type RegressionLine, formatTestKey } from './regressions.ts';

/** The runs of one scope that count as one remembered bug, or that have one identity and no file. */
export interface BugGroup {
  readonly scope: CampaignScope;
  readonly file: BugFile | undefined;
  /** The number of runs, without those of regression tests. */
  readonly runs: number;
  /** How many of those may have failed for another bug with the same symptom. */
  readonly uncertainRuns: number;
  /** By combination, the runs among those that avoided no known bug. Only they have the rate of their flags. */
  readonly plainRuns: ReadonlyMap<number, number>;
  /** The classes of faults that all of its failures had. Undefined if they were not recorded. */
  readonly needs: readonly FaultClass[] | undefined;
  readonly mildest: Occurrence;
  /** A few of its uncertain runs that differ from each other. */
  readonly varieties: readonly Occurrence[];
  /** The directories of its saved runs, the best example first. */
  readonly saved: readonly (readonly [Occurrence, string])[];
}

interface GroupState extends BugGroup {
  runs: number;
  uncertainRuns: number;
  readonly plainRuns: Map<number, number>;
  needs: readonly FaultClass[] | undefined;
  mildest: Occurrence;
  varieties: readonly Occurrence[];
  /** The examples that were chosen for saving, which may still be in progress. */
  readonly chosen: Occurrence[];
  readonly saved: (readonly [Occurrence, string])[];
}

export class BugTally {
  readonly scopes: readonly CampaignScope[];
  /** By combination, the runs that avoided no known bug. */
  readonly plainRuns = new Map<number, number>();
  /** By combination, the failed runs that show only known bugs. */
  readonly knownRuns = new Map<number, number>();
  /** By combination, the unknown runs that have only known doubts. */
  readonly knownDoubtRuns = new Map<number, number>();
  /** By combination, the runs of either kind that could not have shown another bug. */
  readonly spoiledRuns = new Map<number, number>();
  /** The signatures of the known doubts that runs had, and those of all other doubts beside them or beside a known bug. */
  readonly knownDoubts = new Set<string>();
  readonly doubts = new Set<string>();
  /** The runs in `knownRuns` that also have a doubt. A known bug must not hide what might be another. */
  doubtfulRuns = 0;
  /** The runs that were put down to a known bug without certainty. */
  uncertainRuns = 0;
  readonly #scopeOf = new Map<number, CampaignScope>();
  readonly #groups = new Map<string, GroupState>();
  /** For a run of a regression test, the file of that test. */
  readonly #testOf = new WeakMap<ResultLine, BugFile | undefined>();
  readonly #shortened = new Map<string, readonly [ShortenedExample, path: string]>();
  readonly #removed = new Set<string>();
  readonly #seen = new Set<string>();

  constructor(scopes: readonly CampaignScope[]) {
    this.scopes = scopes;
    for (const scope of scopes)
      for (const { index } of scope.combinations) this.#scopeOf.set(index, scope);
  }

  add(line: ResultLine): void {
    const { combination } = line;
    const isPlain = this.#isPlain(line);
    if (isPlain) increment(this.plainRuns, combination);
    let isUncertain = false;
    for (const [group, occurrence] of this.#addOccurrences(line, undefined)) {
      const { bug } = occurrence;
      group.runs++;
      if (isPlain) increment(group.plainRuns, combination);
      if (isCertain(group.file ?? bug, bug)) continue;
      group.uncertainRuns++;
      group.varieties = addVariety(group.varieties, occurrence);
      isUncertain ||= group.file?.status === 'known';
    }
    const { remembered } = this.#getScope(line);
    const { kind, isSpoiled, knownDoubts, doubts } = assessKnownBugs(line, remembered);
    for (const each of knownDoubts) this.knownDoubts.add(each);
    if (kind === 'known-bugs' || knownDoubts.length > 0)
      for (const each of doubts) this.doubts.add(each);
    if (kind === 'other') return;
    increment(kind === 'known-bugs' ? this.knownRuns : this.knownDoubtRuns, combination);
    if (isSpoiled) increment(this.spoiledRuns, combination);
    if (doubts.length > 0) this.doubtfulRuns++;
    if (isUncertain) this.uncertainRuns++;
  }

  /** Adds a failed run of a regression test. Its line names any combination of its scope. */
  addRegressionRun(
    key: string,
    { line, command, path }: NonNullable<RegressionLine['suspect']>,
  ): void {
    const scope = this.#getScope(line);
    this.#testOf.set(
      line,
      scope.remembered.find((file) => formatTestKey(scope, file) === key),
    );
    this.#addOccurrences(line, command);
    if (path !== null) this.markSaved(line, path, command);
  }

  markSaved(line: ResultLine, path: string, command?: string): void {
    for (const [group, occurrence] of this.#findGroups(listOccurrences(line, command)))
      group.saved.push([occurrence, path]);
  }

  markShortened(run: RunId, example: ShortenedExample, path: string): void {
    this.#shortened.set(formatPlace(run, example.wholeNumber), [example, path]);
  }

  markWholeRemoved(run: RunId): void {
    this.#removed.add(formatPlace(run));
  }

  hasOnlyKnownBugs(line: ResultLine): boolean {
    return assessKnownBugs(line, this.#getScope(line).remembered).kind === 'known-bugs';
  }

  /** Whether a run has a verdict or only known doubts, and nothing known kept it from showing another bug. */
  isConclusive(line: ResultLine): boolean {
    if (line.outcome === 'valid') return true;
    const { kind, isSpoiled } = assessKnownBugs(line, this.#getScope(line).remembered);
    return !isSpoiled && (line.outcome !== 'unknown' || kind === 'known-doubts');
  }

  isKnown(line: ResultLine, bug: DigestBug): boolean {
    return isKnown(this.#getScope(line).remembered, bug);
  }

  /** Whether the campaign has counted each bug of a run before, in any scope. */
  hasSeenAll(line: ResultLine): boolean {
    return listDigestBugs(line).every((bug) => this.#seen.has(this.#formatSeen(line, bug)));
  }

  /** Whether each bug of a run has a saved run already. */
  hasExamples(line: ResultLine): boolean {
    return listOccurrences(line).every(
      (each) => (this.#groups.get(this.#classify(each).key)?.saved.length ?? 0) > 0,
    );
  }

  /**
   * Whether a counted run is among the first `each` of one of its bugs, a better example than those chosen
   * so far, or a new variety of an approximate bug. The caller is expected to save it then.
   */
  chooseExample(line: ResultLine, each: number): boolean {
    let isChosen = false;
    for (const [group, occurrence] of this.#findGroups(listOccurrences(line))) {
      const rivals = [...group.chosen, ...group.saved.map(([saved]) => saved)];
      const isNewVariety = group.varieties.some((first) => first.line === line);
      const isBetter = rivals.every((rival) => byQuality(occurrence, rival) < 0);
      if (!isBetter && !isNewVariety && group.runs > each) continue;
      group.chosen.push(occurrence);
      isChosen = true;
    }
    return isChosen;
  }

  /** Lists the bugs, the mildest first. */
  listGroups(): BugGroup[] {
    return [...this.#groups.values()]
      .map((group) => ({
        ...group,
        saved: group.saved
          .toSorted(([one], [other]) => byMildness(one, other))
          .flatMap((saved) => this.#applyExperiment(saved)),
      }))
      .sort((one, other) => byMildness(one.mildest, other.mildest));
  }

  /** A shortened run stands for the whole one, which may have been removed since. */
  #applyExperiment([whole, wholePath]: BugGroup['saved'][number]): BugGroup['saved'] {
    if (whole.command !== undefined) return [[whole, wholePath]];
    const found = this.#shortened.get(formatPlace(whole.line, whole.bugNumber));
    if (found === undefined)
      return this.#removed.has(formatPlace(whole.line)) ? [] : [[whole, wholePath]];
    const [{ wholeNumber: _, bugNumber, ...shown }, path] = found;
    return [[{ ...whole, bugNumber, bug: { ...whole.bug, ...shown }, whole }, path]];
  }

  #addOccurrences(line: ResultLine, command: string | undefined): Map<GroupState, Occurrence> {
    const occurrences = listOccurrences(line, command);
    for (const occurrence of occurrences) {
      const { key, scope, file } = this.#classify(occurrence);
      const { faultClasses } = occurrence.bug;
      const group = this.#groups.get(key) ?? createGroup(scope, file, occurrence);
      if (byMildness(occurrence, group.mildest) < 0) group.mildest = occurrence;
      if (group.needs && faultClasses) group.needs = intersectClasses(group.needs, faultClasses);
      this.#groups.set(key, group);
      this.#seen.add(this.#formatSeen(line, occurrence.bug));
    }
    return this.#findGroups(occurrences);
  }

  /** A run counts once for a group, with its earliest occurrence. */
  #findGroups(occurrences: readonly Occurrence[]): Map<GroupState, Occurrence> {
    const found = new Map<GroupState, Occurrence>();
    for (const occurrence of occurrences) {
      const group = this.#groups.get(this.#classify(occurrence).key);
      if (group !== undefined && !found.has(group)) found.set(group, occurrence);
    }
    return found;
  }

  #classify({
    line,
    bug,
  }: Occurrence): Pick<BugGroup, 'scope' | 'file'> & { readonly key: string } {
    const scope = this.#getScope(line);
    const tested = this.#testOf.get(line);
    // Several fixed bugs may have one symptom, and the plan of the run says which of them is the likeliest.
    const hasReturned = tested && covers(tested, bug) && !isKnown(scope.remembered, bug);
    const file = hasReturned === true ? tested : findRemembered(scope.remembered, bug);
    return { scope, file, key: `${file?.path ?? ''} ${formatScopedPattern(scope, file ?? bug)}` };
  }

  /** A new failure with the symptom of a known bug has not been seen before. */
  #formatSeen(line: ResultLine, bug: DigestBug): string {
    return `${this.isKnown(line, bug)} ${formatIdentity(bug.identity)}`;
  }

  #isPlain(line: ResultLine): boolean {
    const own = this.#getScope(line).combinations.find(({ index }) => index === line.combination);
    return chooseAvoidedClasses(own?.planner.combination.knownNeeds ?? [], line.seed).length === 0;
  }

  #getScope({ combination }: ResultLine): CampaignScope {
    const scope = this.#scopeOf.get(combination);
    if (scope === undefined) throw new Error(`expected a combination ${combination}, found none`);
    return scope;
  }
}

function createGroup(
  scope: CampaignScope,
  file: BugFile | undefined,
  first: Occurrence,
): GroupState {
  return {
    scope,
    file,
    runs: 0,
    uncertainRuns: 0,
    plainRuns: new Map(),
    needs: first.bug.faultClasses,
    mildest: first,
    varieties: [],
    chosen: [],
    saved: [],
  };
}

function formatPlace({ combination, seed }: RunId, bugNumber = 0): string {
  return `${combination} ${seed} ${bugNumber}`;
}

function increment(counts: Map<number, number>, combination: number): void {
  counts.set(combination, (counts.get(combination) ?? 0) + 1);
}
