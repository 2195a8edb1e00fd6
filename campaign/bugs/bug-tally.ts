// Counts the runs of each bug, and keeps the one that needs the mildest faults.
import { findRemembered, formatScopedIdentity, isKnown } from '../../api/bugs/project-bugs.ts';
import {
  type Bug,
  findIncluding,
  formatIdentity,
  isSameBug,
} from '../../diagnosis/bugs/identity.ts';
import { type Digest, listDigestBugs } from '../digest.ts';
import { type ResultLine, countOperations } from '../result-line.ts';
import type { DigestBug } from './digest-bugs.ts';
import type { CampaignScope } from './scopes.ts';

/** One bug in one run. */
export interface Sighting {
  readonly bug: DigestBug;
  readonly bugNumber: number;
  readonly line: ResultLine;
  /** Present if the run belongs to a regression test, and not to the combination that its line names. */
  readonly command?: string | undefined;
}

/** The runs of one bug in one scope. */
export interface BugGroup {
  readonly scope: CampaignScope;
  readonly bug: Bug;
  /** By combination. */
  readonly counts: ReadonlyMap<number, number>;
  readonly mildest: Sighting;
  /** The directories of its saved runs, the best example first. */
  readonly saved: readonly (readonly [Sighting, string])[];
}

/** The sightings of exactly one identity. Which bug a vague one belongs to is known only at the end. */
interface Variant extends Pick<Bug, 'identity'> {
  readonly scope: CampaignScope;
  mildest: Sighting;
  sightings: number;
  /** The best example that was chosen for saving, which may still be in progress. */
  chosen?: Sighting;
  readonly saved: [Sighting, string][];
}

/** The number of a combination's runs that have exactly these variants. */
interface RunCount {
  readonly combination: number;
  readonly variants: readonly Variant[];
  runs: number;
}

export class BugTally {
  readonly scopes: readonly CampaignScope[];
  /** By combination, the failed runs that show only known bugs. */
  readonly knownRuns = new Map<number, number>();
  /** The causes of the doubts in those runs. A known bug must not hide what might be another. */
  readonly doubts = new Set<string>();
  doubtfulRuns = 0;
  readonly #scopeOf = new Map<number, CampaignScope>();
  readonly #variants = new Map<string, Variant>();
  readonly #runCounts = new Map<string, RunCount>();

  constructor(scopes: readonly CampaignScope[]) {
    this.scopes = scopes;
    for (const scope of scopes)
      for (const { index } of scope.combinations) this.#scopeOf.set(index, scope);
  }

  add(line: ResultLine): void {
    const { combination } = line;
    const variants = this.#addSightings(line, undefined);
    if (variants.length === 0) return;
    const key = [combination, ...variants.map(({ identity }) => formatIdentity(identity))].join();
    const count = this.#runCounts.get(key) ?? { combination, variants, runs: 0 };
    count.runs++;
    this.#runCounts.set(key, count);
    if (!this.hasOnlyKnownBugs(line)) return;
    this.knownRuns.set(combination, (this.knownRuns.get(combination) ?? 0) + 1);
    const doubts = line.otherFindings?.filter(({ status }) => status === 'doubt') ?? [];
    for (const { kind } of doubts) this.doubts.add(kind);
    if (doubts.length > 0) this.doubtfulRuns++;
  }

  /** Adds a failed run of a regression test. Its line names any combination of its scope. */
  addRegressionRun(line: ResultLine, command: string, path: string | null): void {
    this.#addSightings(line, command);
    if (path !== null) this.markSaved(line, path, command);
  }

  markSaved(line: ResultLine, path: string, command?: string): void {
    for (const sighting of listSightings(line, command))
      this.#findVariant(sighting)?.saved.push([sighting, path]);
  }

  hasOnlyKnownBugs(line: ResultLine): boolean {
    const bugs = listDigestBugs(line);
    return bugs.length > 0 && bugs.every((bug) => this.isKnown(line, bug));
  }

  isKnown(line: ResultLine, bug: Bug): boolean {
    return isKnown(this.#getScope(line).remembered, bug);
  }

  /** Whether the campaign has counted each bug of a run before, in any scope. */
  hasSeenAll(digest: Digest): boolean {
    const seen = [...this.#variants.values()];
    return listDigestBugs(digest).every((bug) => findIncluding(seen, bug) !== undefined);
  }

  /**
   * Whether a counted run is among the first `each` of one of its bugs, or a better example than those
   * chosen so far. The caller is expected to save it then.
   */
  chooseExample(line: ResultLine, each: number): boolean {
    let isChosen = false;
    for (const sighting of listSightings(line, undefined)) {
      const variant = this.#findVariant(sighting);
      if (variant === undefined || this.#hasPreciseRuns(variant)) continue;
      const rivals = [variant.chosen ?? [], variant.saved.map(([saved]) => saved)].flat();
      const isBetter = rivals.every((rival) => byQuality(sighting, rival) < 0);
      if (isBetter) variant.chosen = sighting;
      isChosen ||= isBetter || variant.sightings <= each;
    }
    return isChosen;
  }

  /** Lists the bugs, the mildest first. */
  listGroups(): BugGroup[] {
    const owners = new Map(
      [...this.#variants.values()].map((each) => [each, this.#findOwner(each)]),
    );
    const groups = Map.groupBy(owners, ([{ scope }, bug]) => formatScopedIdentity(scope, bug));
    return [...groups.values()]
      .map((members) => this.#createGroup(members))
      .sort((one, other) => byMildness(one.mildest, other.mildest));
  }

  #createGroup(members: readonly (readonly [Variant, Bug])[]): BugGroup {
    const [[{ scope }, bug]] = members as [readonly [Variant, Bug]];
    const variants = members.map(([variant]) => variant);
    const counts = new Map<number, number>();
    for (const { combination, variants: own, runs } of this.#runCounts.values()) {
      if (own.some((each) => variants.includes(each)))
        counts.set(combination, (counts.get(combination) ?? 0) + runs);
    }
    // Remembering a vague example would not make the whole bug known.
    const byPrecision = (one: Sighting, other: Sighting): number =>
      Number(isSameBug(other.bug, bug)) - Number(isSameBug(one.bug, bug)) || byMildness(one, other);
    const [mildest] = variants.map((each) => each.mildest).sort(byPrecision) as [Sighting];
    const saved = variants
      .flatMap((each) => each.saved)
      .sort(([one], [other]) => byPrecision(one, other));
    return { scope, bug, counts, mildest, saved };
  }

  /** Returns the remembered bug that includes a variant, or else the most precise one that was seen. */
  #findOwner(variant: Variant): Bug {
    const { scope, mildest } = variant;
    const seen = [...this.#variants.values()]
      .filter((each) => each.scope === scope)
      .map((each) => each.mildest)
      .sort(byMildness)
      .map(({ bug }) => bug);
    return (
      findRemembered(scope.remembered, mildest.bug) ?? findIncluding(seen, variant) ?? mildest.bug
    );
  }

  #hasPreciseRuns(variant: Variant): boolean {
    const owner = this.#variants.get(formatScopedIdentity(variant.scope, this.#findOwner(variant)));
    return owner !== undefined && owner !== variant;
  }

  #findVariant({ line, bug }: Sighting): Variant | undefined {
    return this.#variants.get(formatScopedIdentity(this.#getScope(line), bug));
  }

  #addSightings(line: ResultLine, command: string | undefined): Variant[] {
    const scope = this.#getScope(line);
    return listSightings(line, command).map((sighting) => {
      const { identity } = sighting.bug;
      const variant = this.#findVariant(sighting) ?? {
        identity,
        scope,
        mildest: sighting,
        sightings: 0,
        saved: [],
      };
      variant.sightings++;
      if (byMildness(sighting, variant.mildest) < 0) variant.mildest = sighting;
      this.#variants.set(formatScopedIdentity(scope, sighting.bug), variant);
      return variant;
    });
  }

  #getScope({ combination }: ResultLine): CampaignScope {
    const scope = this.#scopeOf.get(combination);
    if (scope === undefined) throw new Error(`expected a combination ${combination}, found none`);
    return scope;
  }
}

export function countRunsOf({ counts }: BugGroup): number {
  return [...counts.values()].reduce((sum, each) => sum + each, 0);
}

function listSightings(line: ResultLine, command: string | undefined): Sighting[] {
  return listDigestBugs(line).map((bug, at) => ({ bug, bugNumber: at + 1, line, command }));
}

/**
 * Compares what makes one example worth more than another: fewer kinds of faults, and then being the
 * earliest bug of its run, with which the story begins.
 */
function byQuality(one: Sighting, other: Sighting): number {
  const countKinds = ({ bug }: Sighting): number =>
    new Set(bug.faults?.map((fault) => fault.split(':')[0])).size;
  const isLater = ({ bugNumber }: Sighting): number => Number(bugNumber > 1);
  return countKinds(one) - countKinds(other) || isLater(one) - isLater(other);
}

/** A total order, so that the result does not depend on which run finished first. */
function byMildness(one: Sighting, other: Sighting): number {
  const getSize = ({ line }: Sighting): number => line.toViolation ?? countOperations(line);
  return (
    byQuality(one, other) ||
    getSize(one) - getSize(other) ||
    one.line.combination - other.line.combination ||
    one.line.seed - other.line.seed ||
    one.bugNumber - other.bugNumber
  );
}
