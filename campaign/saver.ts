import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { worldTraits } from '../core/cluster/world-traits.ts';
import type { Plan } from '../core/run/run.ts';
import { type SavedLine, openCampaignJournal, savedFile } from './campaign-directory.ts';
import type { BugGroup, BugTally } from './bugs/bug-tally.ts';
import type { Planner } from './combinations.ts';
import type { Digest } from './digest.ts';
import type { FailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import type { RunPool } from './simulator-pool.ts';
import type { Tally } from './tally.ts';
import type { Confirmation, SaveResult } from './thread.ts';
import { pointLatestAt } from '../results/latest.ts';

export interface SaverOptions {
  /** The campaign's directory. */
  readonly path: string;
  /** The results directory for saved runs. */
  readonly store: string;
  /** Number of runs to save for each bug. */
  readonly each: number;
  /** Whether the smallest failure is simulated again and saved when the campaign is over. */
  readonly savesSmallest: boolean;
  readonly planners: readonly Planner[];
  /** They include the runs from before a resume. */
  readonly groups: FailureGroups;
  readonly bugs: BugTally;
  readonly tally: Tally;
  readonly pool: Pick<RunPool, 'save' | 'confirm'>;
  /** Once it has aborted, no further example of a bug is simulated for being smaller. */
  readonly interrupted?: AbortSignal | undefined;
}

/** Saves the first runs of each bug and any milder one, and one run of every other finding that needs attention. */
export interface FailureSaver extends AsyncDisposable {
  /** Repeats the failure of a simulated program. If failures are saved, that run is saved too. */
  confirm(plan: Plan, digest: Digest): Promise<Confirmation>;
  /** Saves a run if it is among the first of its kind, unless its confirmation has done that. */
  consider(line: ResultLine, plan: Plan, known?: KnownRun): void;
  /** Returns the number of saves in progress. */
  pending(): number;
  /** Waits for all saves. Then it makes the example of the first bug the latest run. */
  finished(): Promise<void>;
  /** Runs that could not be saved, or whose rerun had a different result. */
  readonly problems: readonly string[];
}

type KnownRun = Pick<Digest, 'firstRun'> & Pick<Confirmation, 'saved'>;

/** The limit across all kinds of failure. Saving more would not help. */
const maxSaved = 200;

/** Starts saving the first failing runs of each kind while a campaign continues. */
export async function openFailureSaver(options: SaverOptions): Promise<FailureSaver> {
  const { path, store, each, savesSmallest, planners, groups, bugs, tally } = options;
  const { pool, interrupted } = options;
  const problems: string[] = [];
  const journal = await openCampaignJournal<SavedLine>(join(path, savedFile), problems);
  const saving = new Set<Promise<void>>();
  const begun = new Set<ResultLine>();
  const target = { store, facts: { campaign: path } };
  const canSave = (): boolean => each > 0 && begun.size < maxSaved;
  const save = async (line: ResultLine, plan: Plan, known: KnownRun = {}): Promise<void> => {
    const { firstRun } = known;
    const isOptional = !hasFailed(line);
    const saved = known.saved ?? (await pool.save(plan, { ...target, firstRun, isOptional }));
    problems.push(...listProblems(line, saved));
    if (saved.path === null) return;
    const { combination, seed } = line;
    if (saved.secondRun !== undefined && !isRepeatedBy(line, saved.secondRun)) {
      // The directory shows another run than the one that was counted, so it is no example of that.
      journal.append({ combination, seed, path: saved.path, hasDiffered: true });
      tally.addUnrepeatedRun();
      return;
    }
    journal.append({ combination, seed, path: saved.path });
    groups.saved(line, saved.path);
    bugs.markSaved(line, saved.path);
  };
  return {
    problems,
    confirm: (plan, digest) =>
      pool.confirm?.(plan, digest, canSave() ? target : undefined) ?? Promise.resolve({ digest }),
    consider(line, plan, known) {
      const isWanted =
        bugs.chooseExample(line, each) ||
        (line.gap === 'incomplete-run' && groups.sizeOf(line) === 1) ||
        (groups.hasNewFinding(line) && isWorthSaving(line, plan));
      if (!isWanted || !canSave()) return;
      begun.add(line);
      const one = save(line, plan, known);
      saving.add(one);
      // A rejected save stays in the set, so that `finished` reports it.
      one.then(
        () => saving.delete(one),
        () => undefined,
      );
    },
    pending: () => saving.size,
    async finished() {
      await Promise.all(saving);
      if (each === 0) return;
      const smallest = groups.findSmallestFailure();
      const unsaved = [
        ...(smallest === undefined || smallest.path !== undefined ? [] : [smallest.line]),
        ...bugs.listGroups().flatMap(listUnsavedMildest),
      ];
      for (const line of savesSmallest ? new Set(unsaved).difference(begun) : []) {
        if (interrupted?.aborted === true || (line !== smallest?.line && !canSave())) break;
        begun.add(line);
        await save(line, (planners[line.combination] as Planner).planFor(line.seed));
      }
      await journal.flush();
      const latest = findLatest(bugs) ?? groups.findSmallestSavedFailure();
      // A run from before a resume may have been deleted.
      if (latest !== undefined && existsSync(latest))
        await pointLatestAt(store, latest).catch(() => undefined);
    },
    [Symbol.asyncDispose]: () => journal[Symbol.asyncDispose](),
  };
}

function hasFailed({ outcome }: Digest): boolean {
  return outcome === 'invalid' || outcome === 'crashed';
}

/** A simulated run is saved by simulating it again. If it has passed, its command is enough. */
function isWorthSaving(line: ResultLine, { world }: Plan): boolean {
  return !worldTraits[world].isDeterministic || hasFailed(line) || line.gap !== undefined;
}

/** Whether a second run did the same as the first, and showed no failure that the first did not. */
function isRepeatedBy(first: Digest, second: Digest): boolean {
  const fields = ['checksum', 'events', 'ok', 'fail', 'info'] as const;
  const isSameRun = fields.every((field) => first[field] === second[field]);
  return isSameRun && (hasFailed(first) || !hasFailed(second));
}

function listUnsavedMildest({ mildest, saved }: BugGroup): ResultLine[] {
  const isSaved = saved.some(([{ line }]) => line === mildest.line);
  return isSaved || mildest.command !== undefined ? [] : [mildest.line];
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
