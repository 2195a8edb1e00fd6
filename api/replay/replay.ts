import { formatWorld } from '../../core/cluster.ts';
import type { Plan } from '../../core/run.ts';
import { type Validity, mergeValidity } from '../../core/verdict.ts';
import { plural } from '../../reports/format.ts';
import { type Interval, wilsonInterval } from '../../runner/verdict/confidence.ts';
import { validateOptions } from '../options/accept.ts';
import type { Given } from '../../core/option.ts';
import { type RunResult, cleanAndRun } from '../run/run-result.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { assertSettingsEffective, assertValidSettings } from '../worlds/compatibility.ts';
import { chooseWorld } from '../worlds/worlds.ts';
import { readPackageJson } from '../package-root.ts';
import { compareHistories } from './compare-histories.ts';
import { isFile, locateResult } from '../../results/kinds.ts';
import { isFinished } from '../run/open-run.ts';
import { assertValuesTrusted, queueOrigin } from '../saved-data/trust.ts';
import { openFile } from './history-source.ts';
import { replayOptions } from './options.ts';
import { type Recurrence, describeStrength, findRecurrence } from './recurrence.ts';
import { type ReplaySource, openSaved } from './saved-source.ts';

/** The options of `replay`: the flags of `dtest replay` in camel case, and progress callbacks. */
export interface ReplayOptions extends Given<typeof replayOptions>, ProgressOptions {
  /** The run's directory or name, `latest`, or a history file. Default: `latest`. */
  readonly run?: string;
}

/** The results of replaying a saved run. */
export interface ReplayResult {
  /** The worst verdict of all runs, or `unknown` if this dtest cannot repeat a simulated failure. */
  readonly valid: Validity;
  /** Why the verdict is not that of the runs. Absent if it is. */
  readonly reason?: string;
  readonly times: number;
  readonly failures: number;
  /** The 95% Wilson confidence interval of the failure rate. */
  readonly interval: Interval;
  /** How often the saved failure recurred in `shrink` and in earlier, unchanged replays. Absent if none is known. */
  readonly before?: Recurrence;
  /** What was changed or not carried over, whether the history was the same, and how strong a pass is. */
  readonly notes: readonly string[];
  readonly runs: readonly RunResult[];
}

/**
 * Replays the operations and faults of a saved run or a history, and counts how often the failure reproduces.
 */
export async function replay(call: ReplayOptions = {}): Promise<ReplayResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(replayOptions, given);
  const { store, times } = options;
  const left = new Set<string>();
  const open = isFile(run) && locateResult(store, run) === undefined ? openFile : openSaved;
  const source = await open(run, options, (what) => left.add(what));
  const { parts, notes, saved, isChanged = false, hasFileChanged = false } = source;
  const { system } = parts;
  const path = saved?.directory.path ?? run;
  notes.push(...[...left].map((what) => `not carried over: ${what}`));
  const hadFailed = saved?.results?.valid === 'invalid';
  const before = hadFailed ? await findRecurrence(saved.test, store, source.plan.world) : undefined;
  const facts = {
    replayOf: path,
    replayStartedAt: new Date().toISOString(),
    ...(saved && !isChanged && !hasFileChanged && { unchangedFrom: saved.test.startedAt }),
    ...(left.size > 0 && { notCarriedOver: [...left] }),
  };
  const runs: RunResult[] = [];
  let hasDiverged = false;
  for (let turn = 1; turn <= times && signal?.aborted !== true; turn++) {
    const plan = { ...choosePlan(source, turn), ...(system.file && { systemFile: system.file }) };
    // A simulated world cannot be reused.
    const { world } = await chooseWorld(plan.world, system, options);
    assertValuesTrusted(plan, system, { ...options, origin: saved?.origin ?? queueOrigin });
    assertValidSettings(system, plan.settings, plan.nodes);
    if (isChanged) assertSettingsEffective(system, plan.settings, world.name);
    const heading = `replay ${turn} of ${times} · ${path} · ${describePlan(plan)}`;
    onNote?.([heading, ...(turn === 1 ? notes : [])].join('\n'));
    const request = { plan, parts, world, store, keep: false, facts };
    const finished = await cleanAndRun(request, { signal, onProgress, onNote });
    runs.push(finished);
    const isExact = turn === 1 && source.seeded && !isChanged && saved && isFinished(saved);
    if (!isExact) continue;
    const { isSame, note } = compareHistories(path, finished.path);
    hasDiverged = !isSame;
    notes.push(note);
  }
  const result = { ...summarizeReplays(runs, notes), ...(before && { before }) };
  const isCutShort = !saved && runs.some(({ stats }) => stats.durationMs >= source.plan.timeMs);
  if (isCutShort && result.valid === 'valid') {
    const reason =
      'a replay ran out of time before it had sent every operation; replay a shorter part of the history';
    return { ...result, valid: 'unknown', reason };
  }
  if (!hadFailed || result.valid === 'invalid') return result;
  return qualifyAbsentFailure(result, source, hasDiverged);
}

/** Other seeds for the simulated network, disks and clocks show how much a failure depends on timing. */
function choosePlan({ plan, seeded = plan }: ReplaySource, turn: number): Plan {
  if (turn === 1) return seeded;
  return plan.world === 'sim' ? { ...plan, seed: plan.seed + turn - 1 } : plan;
}

/**
 * A simulation that diverges is another run, which says nothing about the saved failure. The history
 * shows that whatever the version numbers are. Only a change of the user's own system is meant to diverge.
 */
function qualifyAbsentFailure(
  result: ReplayResult,
  { saved, hasFileChanged = false }: ReplaySource,
  hasDiverged: boolean,
): ReplayResult {
  const facts = saved?.test.facts ?? {};
  const isOwnChange = hasFileChanged && facts.dtest === readPackageJson().version;
  if (!hasDiverged || isOwnChange) {
    const passes = result.runs.filter((run) => run.valid === 'valid' && !run.interrupted);
    return { ...result, notes: [...result.notes, describeStrength(result.before, passes.length)] };
  }
  const version = typeof facts.dtest === 'string' ? ` (dtest ${facts.dtest})` : '';
  const reason = `the saved failure did not recur, but its seed now gives another run, so this does not show a fix; replay it with the code that saved it${version}, or search for it with dtest campaign`;
  return { ...result, valid: 'unknown', reason };
}

function describePlan({ operations, faults, seed, world }: Plan): string {
  const amount =
    operations === undefined ? 'original workload' : plural(operations.length, 'operation');
  return `${formatWorld(world)} · ${amount} · ${plural(faults.length, 'fault')} · seed ${seed}`;
}

function summarizeReplays(runs: readonly RunResult[], notes: readonly string[]): ReplayResult {
  const failures = runs.filter(({ valid }) => valid === 'invalid').length;
  return {
    valid: runs.length === 0 ? 'unknown' : mergeValidity(runs.map(({ valid }) => valid)),
    times: runs.length,
    failures,
    interval: wilsonInterval(failures, runs.length),
    notes,
    runs,
  };
}
