import { formatWorld } from '../../core/cluster/cluster.ts';
import { decide } from '../../core/verdict/decision.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { plural } from '../../reports/format.ts';
import { listSentOperations } from '../../runner/schedule/explicit-plan.ts';
import type { LostFault } from '../../runner/schedule/schedule.ts';
import type { Recurrence } from '../../runner/verdict/rates.ts';
import { type Interval, wilsonInterval } from '../../runner/verdict/confidence.ts';
import { validateOptions } from '../options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import { type RunResult, cleanAndRun } from '../run/run-result.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { assertSettingsEffective, assertValidSettings } from '../worlds/compatibility.ts';
import { withLocalFallback } from '../run/local-fallback.ts';
import type { WorldChooser } from '../worlds/worlds.ts';
import { readPackageJson } from '../package-root.ts';
import { type HistoryComparison, compareHistories } from './compare-histories.ts';
import { everyRunIsValid, replayConditions, summarizeLosses } from './conditions.ts';
import { isForeignHistory } from '../../results/kinds.ts';
import { isFinished } from '../run/open-run.ts';
import { assertValuesTrusted, queueOrigin } from '../saved-data/trust.ts';
import { openFile } from './history-source.ts';
import { type ReplayChoices, replayOptions } from './options.ts';
import { describeStrength, findRecurrence } from './recurrence.ts';
import { countMainOperations } from './repetition.ts';
import { type ReplaySource, openSaved } from './saved-source.ts';
import { writeSchedule } from './schedule-file.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import { getFailureSignature, hasFailure } from '../../runner/verdict/failure-kind.ts';
import { type SeedSearch, describeSearch, searchOtherSeeds } from './other-seeds.ts';

/** The options of `replay`: the flags of `dtest replay` in camel case, and progress callbacks. */
export interface ReplayOptions extends Given<typeof replayOptions>, ProgressOptions {
  /** The run's directory or name, `latest`, a history file, or a Jepsen directory. Default: `latest`. */
  readonly run?: string;
}

/** The results of replaying a saved run. */
export interface ReplayResult {
  /** The worst verdict of all runs, or `unknown` if they passed but did not repeat the whole record. */
  readonly valid: Validity;
  /** Why the verdict is not that of the runs. Absent if it is. */
  readonly reason?: string;
  readonly times: number;
  readonly failures: number;
  /** The 95% Wilson confidence interval of the failure rate. */
  readonly interval: Interval;
  /** How often the saved failure recurred in `shrink` and in earlier, unchanged replays. Absent if none is known. */
  readonly before?: Recurrence;
  /** The recorded faults that could not be injected as they were. Absent if there are none. */
  readonly lostFaults?: readonly LostFault[];
  /** With `lostFaults`: a schedule of all recorded faults, to edit and pass as `nemesisFile`. */
  readonly schedulePath?: string;
  /** What was changed or not carried over, whether the history was the same, and how strong a pass is. */
  readonly notes: readonly string[];
  readonly runs: readonly RunResult[];
}

/**
 * Replays the operations and faults of a saved run or a history, and counts how often the failure reproduces.
 */
export async function replay(call: ReplayOptions = {}): Promise<ReplayResult> {
  return withLocalFallback(call, (chooseWorld) => replayInWorld(call, chooseWorld));
}

async function replayInWorld(
  call: ReplayOptions,
  chooseWorld: WorldChooser,
): Promise<ReplayResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(replayOptions, given);
  const dropped = new Set<string>();
  const source = isForeignHistory(options.store, run)
    ? await openFile(run, options, chooseWorld)
    : await openSaved(run, options, (what) => dropped.add(what), { chooser: chooseWorld, onNote });
  const { saved, losses } = source;
  const notCarriedOver = [...summarizeLosses(losses), ...dropped];
  const notes = [...source.notes, ...notCarriedOver.map((what) => `not carried over: ${what}`)];
  const hadFailed = saved?.results?.valid === 'invalid';
  const signature = hadFailed ? getFailureSignature(saved.results.verdict) : null;
  const before = hadFailed
    ? await findRecurrence(saved.test, options.store, source.plan.world, signature)
    : undefined;

  const series = { ...source, notes, path: saved?.directory.path ?? run, notCarriedOver };
  const progress = { signal, onProgress, onNote };
  const repeat = createRepeater(series, options, progress, chooseWorld);
  const runs: RunResult[] = [];
  for (let turn = 1; turn <= options.times && signal?.aborted !== true; turn++)
    runs.push(await repeat(choosePlan(source, turn), turn));
  const [first] = runs;
  const schedulePath =
    first && losses.length > 0 ? await writeSchedule(source, first.path) : undefined;
  const comparison = first && compareWithSaved(source, first);
  if (comparison !== undefined) notes.push(comparison.note);
  const divergedFrom =
    hadFailed && comparison?.isSame === false ? nameSavingVersion(source) : undefined;
  const isAnotherRun = hadFailed && comparison?.isSame !== true && divergedFrom === undefined;
  const search = isAnotherRun ? await searchIfPassed(source, runs, progress) : undefined;
  if (search?.suspect !== undefined) runs.push(await repeat(search.suspect, runs.length + 1));
  const { valid, unmet } = decide(replayConditions, {
    times: Math.max(options.times, runs.length),
    repetitions: runs.map((each) => ({ ...each, unsent: countUnsent(source, each) })),
    losses,
    schedulePath,
    divergedFrom,
    passedSeeds: search?.passes,
  });
  if (search !== undefined) notes.push(...describeSearch(search));
  if (hadFailed && valid === 'valid' && (search === undefined || before !== undefined))
    notes.push(describeStrength(before, search?.passes ?? runs.length));
  notes.push(...describeOtherFailures(signature, runs));

  const [problem] = unmet;
  const failures = runs.filter((each) => each.valid === 'invalid').length;
  return {
    valid,
    ...(problem && problem.id !== everyRunIsValid.id && { reason: problem.reason }),
    times: runs.length,
    failures,
    interval: wilsonInterval(failures, runs.length),
    ...(before && { before }),
    ...(losses.length > 0 && { lostFaults: losses }),
    ...(schedulePath !== undefined && { schedulePath }),
    notes,
    runs,
  };
}

interface Series extends ReplaySource {
  readonly path: string;
  readonly notCarriedOver: readonly string[];
}

/** Returns the function that runs and saves one repetition. */
function createRepeater(
  series: Series,
  options: ReplayChoices,
  progress: ProgressOptions,
  chooseWorld: WorldChooser,
): (plan: Plan, turn: number) => Promise<RunResult> {
  const { path, parts, notes, saved, notCarriedOver, isChanged, hasFileChanged } = series;
  const { store, times } = options;
  const { system } = parts;
  const isUnchanged = !isChanged && !hasFileChanged && series.losses.length === 0;
  const facts = {
    replayOf: path,
    replayStartedAt: new Date().toISOString(),
    ...(saved && isUnchanged && { unchangedFrom: saved.test.startedAt }),
    ...(notCarriedOver.length > 0 && { notCarriedOver }),
  };
  return async (chosen, turn) => {
    const plan = { ...chosen, ...(system.file && { systemFile: system.file }) };
    // A simulated world cannot be reused.
    const { world } = await chooseWorld(plan.world, system, options);
    assertValuesTrusted(plan, system, { ...options, origin: saved?.origin ?? queueOrigin });
    assertValidSettings(system, plan.settings, plan.nodes);
    if (isChanged) assertSettingsEffective(system, plan.settings, world.name);
    const heading = `replay ${turn} of ${Math.max(times, turn)} · ${path} · ${describePlan(plan)}`;
    progress.onNote?.([heading, ...(turn === 1 ? notes : [])].join('\n'));
    return cleanAndRun({ plan, parts, world, store, keep: false, facts }, progress);
  };
}

/** Resolves with undefined on a real cluster, and if the repetitions are not valid anyway. */
async function searchIfPassed(
  source: ReplaySource,
  runs: readonly RunResult[],
  progress: ProgressOptions,
): Promise<SeedSearch | undefined> {
  const { plan, parts, losses, seeded } = source;
  const hasPassed = losses.length === 0 && runs.every(({ valid }) => valid === 'valid');
  if (!hasPassed || !worldTraits[plan.world].isDeterministic) return undefined;
  // The listed operations end at the saved failure, and fit only the timing of its run.
  const base = seeded ?? plan;
  const planTurn = (turn: number): Plan => ({ ...base, seed: base.seed + turn - 1 });
  return searchOtherSeeds(planTurn, { parts, passesSoFar: runs.length }, progress);
}

function describeOtherFailures(saved: string | null, runs: readonly RunResult[]): string[] {
  if (saved === null) return [];
  const others = runs.flatMap(({ run: { results } }) =>
    hasFailure(results, saved) ? [] : (getFailureSignature(results.verdict) ?? []),
  );
  return [...new Set(others)].map(
    (other) => `a repetition failed in another way than the saved run: ${labelFailureKind(other)}`,
  );
}

/** Other seeds for the simulated network, disks and clocks show how much a failure depends on timing. */
function choosePlan({ plan, seeded = plan }: ReplaySource, turn: number): Plan {
  if (turn === 1) return seeded;
  return worldTraits[plan.world].isDeterministic ? { ...plan, seed: plan.seed + turn - 1 } : plan;
}

/** Compares the first repetition with the saved run, if both should have the same history. */
function compareWithSaved(
  { seeded, isChanged, saved }: ReplaySource,
  first: RunResult,
): HistoryComparison | undefined {
  const isExact = seeded && !isChanged && saved && isFinished(saved) && !first.interrupted;
  return isExact ? compareHistories(saved.directory.path, first.path) : undefined;
}

/**
 * A simulation that diverges is another run, which says nothing about the saved failure. Returns
 * undefined if only the user's own system has changed, which is meant to diverge.
 */
function nameSavingVersion({ saved, hasFileChanged }: ReplaySource): string | undefined {
  const version = saved?.test.facts.dtest;
  if (hasFileChanged && version === readPackageJson().version) return undefined;
  return typeof version === 'string' ? `dtest ${version}` : 'an earlier dtest';
}

function countUnsent({ sent }: ReplaySource, { run, plan, stats }: RunResult): number {
  if (plan.operations === undefined) return 0;
  const mainEndNs = Math.round(1e6 * stats.durationMs);
  return Math.max(0, sent - countMainOperations(listSentOperations({ ...run, mainEndNs })));
}

function describePlan({ operations, faults, seed, world }: Plan): string {
  const amount =
    operations === undefined ? 'original workload' : plural(operations.length, 'operation');
  return `${formatWorld(world)} · ${amount} · ${plural(faults.length, 'fault')} · seed ${seed}`;
}
