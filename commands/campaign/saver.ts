import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { BugExperiment } from '../shared/experiment/save-experiment.ts';
import { getNodeKind, worldTraits } from '../../core/cluster/world-traits.ts';
import { removeOwnDirectory } from '../../core/host/files.ts';
import type { Plan, RunCut } from '../../core/run/run.ts';
import type { ShortenedRun } from '../../diagnosis/experiment/shortened-runs.ts';
import { type SavedLine, openCampaignJournal, savedFile } from './campaign-directory.ts';
import type { BugGroup, BugTally } from './bugs/bug-tally.ts';
import type { Planner } from './combinations.ts';
import { type Digest, listDigestBugs } from './digest.ts';
import type { FailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import type { RunPool } from './pool.ts';
import type { Tally } from './tally.ts';
import type { Confirmation, SaveOptions, SaveResult } from './thread.ts';
import type { TimeLimit } from './time-limit.ts';
import type { Journal } from '../../results/journal.ts';
import { pointLatestAt } from '../../results/latest.ts';
import type { FaultExperiment } from '../../core/verdict/cause.ts';
import { isSameBug } from '../../diagnosis/bugs/identity.ts';
import type { Occurrence } from './bugs/occurrences.ts';

export interface SaverOptions {
  /** The campaign's directory. */
  readonly path: string;
  /** The results directory for saved runs. */
  readonly store: string;
  /** Number of runs to save for each bug. */
  readonly each: number;
  readonly planners: readonly Planner[];
  /** They include the runs from before a resume. */
  readonly groups: FailureGroups;
  readonly bugs: BugTally;
  readonly tally: Tally;
  readonly pool: Pick<RunPool, 'save' | 'confirm' | 'experiments'>;
  /** Once its signal has aborted, no seed is simulated again for a milder example or for a stack. */
  readonly timeLimit: TimeLimit;
}

/** The shortest failing run of an experiment, whose violation is another than that of the whole run. */
export interface ShortestRun {
  readonly cut: RunCut;
  readonly experiment: FaultExperiment;
}

type KnownRun = Pick<Digest, 'firstRun'> & Pick<Confirmation, 'saved'>;

/** The limit across all kinds of failure. Saving more would not help. */
const maxSaved = 200;

/** A campaign waits this long for milder examples. In a longer one, the user wants a report with which to begin debugging. */
const maxWaitMs = 60_000;
const catchUpIntervalMs = 1000;

/** Returns how long a campaign waits for milder examples. It must still save and examine them within its time limit. */
export function getWaitMs({ totalMs, elapsedMs }: TimeLimit): number {
  return Math.min(maxWaitMs, totalMs / 4 - elapsedMs);
}

/** Starts saving failures while a campaign continues. */
export async function openFailureSaver(options: SaverOptions): Promise<FailureSaver> {
  const problems: string[] = [];
  const journal = await openCampaignJournal<SavedLine>(join(options.path, savedFile), problems);
  return new FailureSaver(options, journal, problems);
}

/**
 * Saves the examples of each bug, and one run of every other finding that needs attention. A real run is
 * saved now or never. A simulated one costs another run, so the saver waits for the mildest. It saves that as a
 * _draft_, whose reports are written only after its experiments.
 */
export class FailureSaver implements AsyncDisposable {
  /** Runs that could not be saved, or whose rerun had a different result. */
  readonly problems: string[];
  /** By path, what an experiment needs to know of a run that this saver has saved. */
  readonly wholeRuns = new Map<string, ShortenedRun>();
  readonly #options: SaverOptions;
  readonly #target: SaveOptions;
  readonly #journal: Journal<SavedLine>;
  readonly #saving = new Set<Promise<void>>();
  readonly #begun = new Set<ResultLine>();
  readonly #firstRuns = new WeakMap<ResultLine, Digest['firstRun']>();
  readonly #drafts: Map<string, ResultLine>;
  #catchUpAtMs: number;

  constructor(options: SaverOptions, journal: Journal<SavedLine>, problems: string[]) {
    this.#options = options;
    this.#target = { store: options.store, facts: { campaign: options.path } };
    this.#journal = journal;
    this.#drafts = new Map(listDrafts(options.bugs));
    this.#catchUpAtMs = performance.now() + getWaitMs(options.timeLimit);
    this.problems = problems;
  }

  /** Repeats the failure of a simulated program. If one of its bugs lacks an example, that run is saved too. */
  confirm(line: ResultLine, plan: Plan, digest: Digest): Promise<Confirmation | undefined> {
    const { each, bugs, pool } = this.#options;
    const isWanted = each > 1 || !bugs.hasExamples(line);
    const draft = isWanted && this.#canSave() ? { ...this.#target, isDraft: true } : undefined;
    return pool.confirm?.(plan, digest, draft) ?? Promise.resolve({ digest });
  }

  /** Saves a run now if it is wanted, unless its confirmation has done that. */
  consider(line: ResultLine, plan: Plan, { firstRun, saved }: KnownRun = {}): void {
    const { each, bugs, groups } = this.#options;
    this.#firstRuns.set(line, firstRun);
    const canWait = worldTraits[plan.world].isDeterministic && each === 1;
    const isWanted =
      (!canWait && bugs.chooseExample(line, each)) ||
      (line.gap === 'incomplete-run' && groups.sizeOf(line) === 1) ||
      (groups.hasNewFinding(line) && isWorthSaving(line, plan));
    if (saved !== undefined || (isWanted && this.#canSave()))
      this.#track(this.#save(line, plan, saved));
    if (performance.now() > this.#catchUpAtMs) this.#track(this.#catchUp());
  }

  /** Returns the number of saves in progress. */
  pending(): number {
    return this.#saving.size;
  }

  /** Waits for all saves, and saves the examples that are missing. Then it makes the example of the first bug the latest run. */
  async finished(): Promise<void> {
    const { each, timeLimit } = this.#options;
    await Promise.all(this.#saving);
    if (each === 0) return;
    await this.#saveMildest((group, plan) => {
      // A program's confirmation is its example, and a milder one would cost as much as a further seed.
      const isAffordable = each > 1 || getNodeKind(plan) !== 'program';
      return lacksExample(group) || (isAffordable && !timeLimit.signal.aborted);
    });
    await this.#publish();
  }

  /**
   * Saves the shortest failing run of an experiment, which becomes the example of its bug. Resolves with
   * whether that run has shown the bug again.
   */
  async saveShortest(
    { line, bug, bugNumber }: Occurrence,
    { cut, experiment }: ShortestRun,
  ): Promise<boolean> {
    const { pool, bugs, timeLimit } = this.#options;
    const { shownAs, ...own } = experiment;
    const saved = await pool.save(
      { ...this.#planFor(line), cut },
      { ...this.#target, isDraft: true },
    );
    // If the campaign has given this run up, nothing is lost, because the whole one remains the example.
    if (saved.path === null && timeLimit.signal.aborted) return false;
    this.problems.push(...saved.problems.map((problem) => `seed ${line.seed}: ${problem}`));
    const shown = saved.secondRun === undefined ? [] : listDigestBugs(saved.secondRun);
    const at =
      saved.whole?.bugs.findIndex((each) => each.summary === shownAs && isSameBug(each, bug)) ?? -1;
    const { title, reason } = shown[at] ?? {};
    if (saved.path === null || title === undefined || reason === undefined) return false;
    const shortened = { wholeNumber: bugNumber, bugNumber: at + 1, title, reason };
    this.#journal.append({
      combination: line.combination,
      seed: line.seed,
      path: saved.path,
      shortened,
    });
    bugs.markShortened(line, shortened, saved.path);
    await this.report(line, saved.path, [{ bugNumber: at + 1, experiment: own }]);
    await this.#publish();
    return true;
  }

  /**
   * Removes a whole run that its shortened ones have replaced as the example of every bug. Resolves with whether it
   * has. A run from before a resume stays, because a summary may have named it, and so does one of several that
   * `--save` asks for.
   */
  async removeWhole(line: ResultLine, path: string): Promise<boolean> {
    const { bugs, groups, each: wanted } = this.#options;
    const examples = bugs.listGroups().flatMap(({ saved }) => saved.slice(0, 1));
    const [occurrence, shortened] = examples.find(([each]) => each.whole?.line === line) ?? [];
    const isNeeded = wanted > 1 || examples.some(([, each]) => each === path);
    if (shortened === undefined || isNeeded || !this.wholeRuns.has(path)) return false;
    const { combination, seed } = line;
    this.#journal.append({ combination, seed, path: shortened, replacesWhole: true });
    bugs.markWholeRemoved(line);
    groups.saved(line, shortened, occurrence?.bug.reason);
    this.#drafts.delete(path);
    await this.#publish();
    await removeOwnDirectory(path);
    return true;
  }

  /** Adds experiments to a saved run, and writes its reports. */
  async report(
    line: ResultLine,
    path: string,
    experiments: readonly BugExperiment[],
    needsStacks = true,
  ): Promise<void> {
    const { pool, timeLimit } = this.#options;
    this.#drafts.delete(path);
    const annotation = { path, experiments, readsStacks: needsStacks && !timeLimit.signal.aborted };
    const unwritten = (await pool.experiments?.annotate(this.#planFor(line), annotation)) ?? [];
    this.problems.push(...unwritten.map((problem) => `seed ${line.seed}: ${problem}`));
  }

  /** Writes the reports of the remaining drafts. */
  async reportDrafts(): Promise<void> {
    await Promise.all([...this.#drafts].map(([path, line]) => this.report(line, path, [])));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#journal[Symbol.asyncDispose]();
  }

  /** Writes the list of saved runs, and makes the example of the first bug the latest run. */
  async #publish(): Promise<void> {
    const { store, bugs, groups } = this.#options;
    await this.#journal.flush();
    const latest = findLatest(bugs) ?? groups.findSmallestSavedFailure();
    // A run from before a resume may have been deleted.
    if (latest !== undefined && existsSync(latest))
      await pointLatestAt(store, latest).catch(() => undefined);
  }

  async #save(line: ResultLine, plan: Plan, confirmed?: SaveResult): Promise<void> {
    const { pool, tally, groups, bugs } = this.#options;
    this.#begun.add(line);
    const options = { firstRun: this.#firstRuns.get(line), isDraft: hasFailed(line) };
    const saved = confirmed ?? (await pool.save(plan, { ...this.#target, ...options }));
    const { path, whole, secondRun } = saved;
    this.problems.push(...listProblems(line, saved));
    if (path === null) return;
    if (whole !== undefined) {
      this.wholeRuns.set(path, whole);
      this.#drafts.set(path, line);
    }
    const { combination, seed } = line;
    if (secondRun !== undefined && !isRepeatedBy(line, secondRun)) {
      // The directory shows another run than the one that was counted, so it is no example of that.
      this.#journal.append({ combination, seed, path, hasDiffered: true });
      tally.addUnrepeatedRun();
      return;
    }
    this.#journal.append({ combination, seed, path });
    groups.saved(line, path);
    bugs.markSaved(line, path);
  }

  /** One save may give several bugs an example, so they come one after the other. */
  async #saveMildest(isWanted: (group: BugGroup, plan: Plan) => boolean): Promise<void> {
    const isDue = (group: BugGroup): boolean => {
      const { line, command } = group.mildest;
      const isSaved = this.#begun.has(line) || group.saved.some(([saved]) => saved.line === line);
      if (isSaved || command !== undefined) return false;
      const plan = this.#planFor(line);
      return worldTraits[plan.world].isDeterministic && isWanted(group, plan);
    };
    while (this.#canSave()) {
      const line = this.#options.bugs.listGroups().find(isDue)?.mildest.line;
      if (line === undefined) return;
      await this.#save(line, this.#planFor(line));
    }
  }

  async #catchUp(): Promise<void> {
    this.#catchUpAtMs = Infinity;
    await Promise.all(this.#saving);
    await this.#saveMildest(lacksExample);
    await this.reportDrafts();
    this.#catchUpAtMs = performance.now() + catchUpIntervalMs;
  }

  #track(work: Promise<void>): void {
    this.#saving.add(work);
    // A rejected save stays in the set, so that `finished` reports it.
    work.then(
      () => this.#saving.delete(work),
      () => undefined,
    );
  }

  #canSave(): boolean {
    return this.#options.each > 0 && this.#begun.size < maxSaved;
  }

  #planFor({ combination, seed }: ResultLine): Plan {
    return (this.#options.planners[combination] as Planner).planFor(seed);
  }
}

function lacksExample({ saved }: BugGroup): boolean {
  return saved.length === 0;
}

/** Lists the saved runs that lack their reports, because the campaign was killed before it was resumed. */
function listDrafts(bugs: BugTally): [string, ResultLine][] {
  return bugs
    .listGroups()
    .flatMap(({ saved }) => saved)
    .filter(([{ command }, path]) => command === undefined && existsSync(path))
    .filter(([, path]) => !existsSync(join(path, 'report.html')))
    .map(([{ line }, path]) => [path, line]);
}

function hasFailed({ outcome }: Digest): boolean {
  return outcome === 'invalid' || outcome === 'crashed';
}

/** A simulated run is saved by simulating it again. If it has a verdict, its command is enough. */
function isWorthSaving(line: ResultLine, { world }: Plan): boolean {
  return !worldTraits[world].isDeterministic || line.gap !== undefined;
}

/** Whether a second run did the same as the first, and showed no failure that the first did not. */
function isRepeatedBy(first: Digest, second: Digest): boolean {
  const fields = ['checksum', 'events', 'ok', 'fail', 'info'] as const;
  const isSameRun = fields.every((field) => first[field] === second[field]);
  return isSameRun && (hasFailed(first) || !hasFailed(second));
}

/** `latest` names the earliest bug of a run, and should not name one that the user already knows. */
function findLatest(bugs: BugTally): string | undefined {
  const examples = bugs.listGroups().flatMap((group) => {
    const [occurrence, path = ''] = group.saved[0] ?? [];
    if (occurrence?.bugNumber !== 1 || occurrence.line.outcome !== 'invalid') return [];
    return { path, isKnown: bugs.isKnown(occurrence.line, occurrence.bug) };
  });
  return (examples.find(({ isKnown }) => !isKnown) ?? examples[0])?.path;
}

/** Lists the problems of a save. The rerun of a failing seed must fail in the same way. */
function listProblems(line: ResultLine, saved: SaveResult): readonly string[] {
  const { outcome, seed, kind } = line;
  const { secondRun } = saved;
  const problems = saved.problems.map((problem) => `seed ${seed}: ${problem}`);
  if (secondRun !== undefined && !isRepeatedBy(line, secondRun)) {
    const reason = secondRun.reason === undefined ? '' : `: ${secondRun.reason}`;
    problems.push(
      `seed ${seed} was ${outcome}, but its second run differed, and was ${secondRun.outcome}${reason} (${String(saved.path)})`,
    );
  } else if (outcome === 'invalid' && saved.path !== null && saved.failure !== kind) {
    const again = saved.failure ?? 'no failure';
    problems.push(
      `seed ${seed} had a different result when it was rerun: ${again} (${saved.path})`,
    );
  }
  return problems;
}
