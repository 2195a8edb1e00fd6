import { formatWorld } from '../../core/cluster.ts';
import type { Plan } from '../../core/run.ts';
import { type Validity, mergeValidity } from '../../core/verdict.ts';
import { plural } from '../../reports/format.ts';
import { type Interval, wilsonInterval } from '../../runner/verdict/confidence.ts';
import { validateOptions } from '../options/accept.ts';
import type { Completed, Given } from '../../core/option.ts';
import { type Parts, loadParts } from '../registry/parts.ts';
import { type RunResult, cleanAndRun } from '../run/run-result.ts';
import { type SavedRun, admitRun, isFinished, openRun } from '../run/open-run.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { assertValuesTrusted } from '../saved-data/trust.ts';
import { chooseWorld } from '../worlds/worlds.ts';
import { readPackageJson } from '../package-root.ts';
import { compareHistories } from './compare-histories.ts';
import { replayOptions } from './options.ts';
import { type Repetition, planRepetition } from './repetition.ts';
import { unmaskPlan } from '../plan/masked-settings.ts';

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
  /** What could not be carried to another world, and whether the history was the same. */
  readonly notes: readonly string[];
  readonly runs: readonly RunResult[];
}

/**
 * Replays the operations and faults of a saved run, and counts how often the failure reproduces.
 */
export async function replay(call: ReplayOptions = {}): Promise<ReplayResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(replayOptions, given);
  const opened = await admitRun(await openRun(options.store, run), options.system);
  const parts = await loadParts(opened.test.plan);
  const plan = unmaskPlan(opened.test.plan, parts.system, options.set ?? []);
  const saved = { ...opened, test: { ...opened.test, plan } };
  const runs: RunResult[] = [];
  const fileChanges = describeFileChange(plan, parts);
  const notes = [...fileChanges];
  let hasDiverged = false;
  if (!isFinished(saved))
    notes.push('the saved run was aborted; this verdict is only that of the replay');
  for (let turn = 1; turn <= options.times && signal?.aborted !== true; turn++) {
    // A simulated world cannot be reused.
    const { world } = await chooseWorld(
      options.world ?? saved.test.plan.world,
      parts.system,
      options,
    );
    const repetition = planRepetition(saved, { parts, world, turn });
    assertValuesTrusted(repetition.plan, parts.system, { ...options, origin: saved.origin });
    if (turn === 1) notes.push(...repetition.left.map((what) => `not carried over: ${what}`));
    onNote?.(
      [formatHeading(repetition, { saved, turn, options }), ...(turn === 1 ? notes : [])].join(
        '\n',
      ),
    );
    const request = {
      plan: { ...repetition.plan, ...(parts.system.file && { systemFile: parts.system.file }) },
      parts,
      world,
      store: options.store,
      keep: false,
      facts: {
        replayOf: saved.directory.path,
        ...(repetition.left.length === 0 ? {} : { notCarriedOver: repetition.left }),
      },
    };
    const finished = await cleanAndRun(request, { signal, onProgress, onNote });
    runs.push(finished);
    if (!repetition.isExact) continue;
    const { isSame, note } = compareHistories(saved.directory.path, finished.path);
    hasDiverged = !isSame;
    notes.push(note);
  }
  const result = summarizeReplays(runs, notes);
  if (saved.results?.valid !== 'invalid' || result.valid === 'invalid') return result;
  return qualifyAbsentFailure(result, saved, {
    hasDiverged,
    hasFileChanged: fileChanges.length > 0,
  });
}

/**
 * A simulation that diverges is another run, which says nothing about the saved failure. The history
 * shows that whatever the version numbers are. Only a change of the user's own system is meant to diverge.
 */
function qualifyAbsentFailure(
  result: ReplayResult,
  { test: { facts } }: SavedRun,
  {
    hasDiverged,
    hasFileChanged,
  }: { readonly hasDiverged: boolean; readonly hasFileChanged: boolean },
): ReplayResult {
  const isOwnChange = hasFileChanged && facts.dtest === readPackageJson().version;
  if (!hasDiverged || isOwnChange) {
    const note =
      'the saved failure did not recur, which does not prove a fix; dtest campaign tries many seeds';
    return { ...result, notes: [...result.notes, note] };
  }
  const version = typeof facts.dtest === 'string' ? ` (dtest ${facts.dtest})` : '';
  const reason = `the saved failure did not recur, but its seed now gives another run, so this does not show a fix; replay it with the code that saved it${version}, or search for it with dtest campaign`;
  return { ...result, valid: 'unknown', reason };
}

/** Warns if the system file has changed, which may explain a different result. */
function describeFileChange({ systemFile }: Plan, { system: { file } }: Parts): string[] {
  if (systemFile === undefined || file === undefined) return [];
  if (systemFile.sha256 === file.sha256) return [];
  return [`${file.path} has changed since that run`];
}

function formatHeading(
  { plan }: Repetition,
  context: {
    readonly saved: SavedRun;
    readonly turn: number;
    readonly options: Completed<typeof replayOptions>;
  },
): string {
  const { saved, turn, options } = context;
  const { operations, faults, seed, world } = plan;
  const amount =
    operations === undefined ? 'original workload' : plural(operations.length, 'operation');
  return `replay ${turn} of ${options.times} · ${saved.directory.path} · ${formatWorld(world)} · ${amount} · ${plural(faults.length, 'fault')} · seed ${seed}`;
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
