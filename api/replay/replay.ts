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
import { replayOptions } from './options.ts';
import { type Recurrence, describeStrength, findRecurrence } from './recurrence.ts';
import { type ReplaySource, openRunSource } from './source.ts';

/** The options of `replay`: the flags of `dtest replay` in camel case, and progress callbacks. */
export interface ReplayOptions extends Given<typeof replayOptions>, ProgressOptions {
  /** The run's directory or name, or `latest`. Default: `latest`. */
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
 * Replays the operations and faults of a saved run, and counts how often the failure reproduces.
 */
export async function replay(call: ReplayOptions = {}): Promise<ReplayResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(replayOptions, given);
  const source = await openRunSource(run, options);
  const { path, parts, saved } = source;
  const { system } = parts;
  const { store, times } = options;
  const runs: RunResult[] = [];
  const notes = [...source.notes];
  const hadFailed = saved?.results?.valid === 'invalid';
  let before: Recurrence | undefined;
  let hasDiverged = false;
  for (let turn = 1; turn <= times && signal?.aborted !== true; turn++) {
    // A simulated world cannot be reused.
    const { world } = await chooseWorld(options.world ?? source.world, system, options);
    const { plan, left, isExact } = source.plan(world, turn);
    assertValidSettings(system, plan.settings, plan.nodes);
    if (options.set !== undefined) assertSettingsEffective(system, plan.settings, world.name);
    if (turn === 1) {
      notes.push(...left.map((what) => `not carried over: ${what}`));
      if (hadFailed) before = await findRecurrence(saved.test, { store, world: world.name });
    }
    const heading = `replay ${turn} of ${times} · ${path} · ${describePlan(plan)}`;
    onNote?.([heading, ...(turn === 1 ? notes : [])].join('\n'));
    const request = {
      plan: { ...plan, ...(system.file && { systemFile: system.file }) },
      parts,
      world,
      store,
      keep: false,
      facts: { replayOf: path, ...source.facts, ...(left.length > 0 && { notCarriedOver: left }) },
    };
    const finished = await cleanAndRun(request, { signal, onProgress, onNote });
    runs.push(finished);
    if (!isExact) continue;
    const { isSame, note } = compareHistories(path, finished.path);
    hasDiverged = !isSame;
    notes.push(note);
  }
  const result = { ...summarizeReplays(runs, notes), ...(before && { before }) };
  if (!hadFailed || result.valid === 'invalid') return result;
  return qualifyAbsentFailure(result, source, hasDiverged);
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
    const passes = result.runs.filter(
      ({ valid, interrupted }) => valid === 'valid' && !interrupted,
    );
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
