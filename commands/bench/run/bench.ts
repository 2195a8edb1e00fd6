import { claimDirectory } from '../../shared/directory-owner.ts';
import { randomUUID } from 'node:crypto';
import { cpus, totalmem } from 'node:os';
import { formatArguments } from '../../../plan/options/arguments.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import type { Bench } from '../../../core/run/bench.ts';
import type { Json } from '../../../core/json.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { decideBench } from '../analysis/conditions.ts';
import { createLoadGenerator } from '../load/generator.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { computeRoundMs } from '../analysis/warm-up.ts';
import {
  type RunDirectory,
  benchFile,
  createRunDirectory,
  jsonArtifact,
  tryWriteArtifacts,
} from '../../../results/run-directory.ts';
import { describeCommit } from '../../shared/saved-data/project.ts';
import { describeMachine } from '../../shared/machine-facts.ts';
import { validateOptions } from '../../../plan/options/accept.ts';
import type { Given } from '../../../core/options/option.ts';
import type { TestFlags } from '../../../plan/options.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { withLocalFallback } from '../../shared/runs/local-fallback.ts';
import { RunAborted } from '../../shared/runs/saved-run.ts';
import type { WorldChooser } from '../../../plan/worlds/worlds.ts';
import { removeLeftovers } from '../../../plan/worlds/clean-worlds.ts';
import { type Outcome, exitCodes } from '../../../core/verdict/exit-codes.ts';
import { getBenchOutcome } from '../../../reports/benchmark/outcome.ts';
import { type Baseline, openBaseline } from './baseline.ts';
import { estimateDuration, formatHeading } from './estimate.ts';
import { executeBench, listPlannedCells } from './execute.ts';
import { omitEmpty } from './number-lists.ts';
import { type ResolvedBenchOptions, benchOptions, quickPreset } from './options.ts';
import { createPinner } from './pinner.ts';
import { planPinning } from './pinning.ts';
import { type BenchStep, createBenchProgress } from './progress.ts';
import { renderReport } from './render.ts';
import type { BenchRequest } from './request.ts';
import { type BenchEnvironment, resolveEnvironment } from './environment.ts';

/**
 * Options of `bench`: the flags of `dtest bench` as properties, plus progress callbacks and an
 * abort signal.
 */
export interface BenchOptions extends Given<typeof benchOptions>, ProgressOptions<BenchStep> {}

/** The result of a benchmark. Its metrics are also saved as `bench.json`. */
export interface BenchResult extends Bench, Outcome {
  /** The benchmark's directory. */
  readonly path: string;
  /** The worst verdict of all rounds, and at best `unknown` if some were not measured. */
  readonly valid: Validity;
  /** The comparison with the baseline or between the systems, or `null` if there is none. */
  readonly comparison: Comparison | null;
  /** The reason why a requested comparison failed, otherwise `null`. */
  readonly notCompared: string | null;
  /** The reason why the report could not be rendered, otherwise `null`. */
  readonly notDrawn: string | null;
  /** Whether the caller's signal stopped the benchmark early. */
  readonly interrupted: boolean;
}

/**
 * Benchmarks systems in interleaved rounds, each on a fresh cluster, and checks every response. If
 * aborted, it stops the cluster and returns the completed rounds. Rejects if an option is invalid
 * or nothing can be measured; consistency violations are reported in the result.
 */
export async function bench(call: BenchOptions = {}): Promise<BenchResult> {
  return benchConfigured(call, {});
}

/** Like `bench`, with the options of a project's configuration, which those of the call override. */
export async function benchConfigured(
  call: BenchOptions,
  configured: TestFlags,
): Promise<BenchResult> {
  const { nodes = configured.nodes, timeout = configured.timeout } = call;
  const test = call.set === undefined ? configured : { ...configured, set: undefined };
  return withLocalFallback(call, (chooseWorld) =>
    benchInWorld({ ...call, nodes, timeout }, test, chooseWorld),
  );
}

async function benchInWorld(
  call: BenchOptions,
  test: TestFlags,
  chooseWorld: WorldChooser,
): Promise<BenchResult> {
  const { signal = new AbortController().signal, onProgress, onNote, ...given } = call;
  const options = applyPreset(given);
  const environment = await resolveEnvironment(options, test, chooseWorld);
  const { subjects, rounds } = environment.request;
  const cells = listPlannedCells(environment.request);
  const baseline = await openBaseline(options, { subjects: subjects.length, rounds, cells });
  await using claims = new AsyncDisposableStack();
  const { measured, directory } = await measureAll(options, environment, {
    claims,
    signal,
    onProgress,
    onNote,
    baseline,
  });
  const interrupted = signal.aborted;
  const { valid } = decideBench(measured);
  const compared = await baseline.compare(measured, directory.path);
  const isGated = options.failOn !== undefined;
  const { exitCode, reason } = getBenchOutcome({ ...measured, valid, ...compared }, isGated);
  const hasFailed = exitCode !== exitCodes.valid;
  const saved = { ...measured, ...(hasFailed && { failedWith: { exitCode, reason } }) };
  if (hasFailed) await tryWriteArtifacts(directory, [jsonArtifact(benchFile, saved)]);
  const notDrawn = await renderReport(saved, directory, options.margin);
  return {
    ...saved,
    path: directory.path,
    valid,
    ...compared,
    exitCode,
    reason,
    notDrawn,
    interrupted,
  };
}

/** Saves that the command of a benchmark has failed after its rounds. Resolves with the write errors. */
export async function revokeBenchPass(
  bench: Bench,
  { path, margin }: { readonly path: string } & Pick<BenchOptions, 'margin'>,
  failedWith: Outcome,
): Promise<readonly string[]> {
  const saved = { ...bench, failedWith };
  const unwritten = await tryWriteArtifacts({ path }, [jsonArtifact(benchFile, saved)]);
  const notDrawn = await renderReport(
    saved,
    { path },
    validateOptions(benchOptions, { margin }).margin,
  );
  return notDrawn === null ? unwritten : [...unwritten, notDrawn];
}

function applyPreset(given: Given<typeof benchOptions>): ResolvedBenchOptions {
  const options = validateOptions(benchOptions, given);
  if (!options.quick) return options;
  const { concurrency, time, rounds } = quickPreset;
  return validateOptions(benchOptions, {
    ...given,
    quick: false,
    concurrency: given.concurrency ?? concurrency,
    time: given.time ?? time,
    rounds: given.rounds ?? rounds,
  });
}

interface MeasureOptions extends ProgressOptions<BenchStep> {
  readonly signal: AbortSignal;
  readonly baseline: Baseline;
  /** The directory stays in use until its report is written. */
  readonly claims: AsyncDisposableStack;
}

async function measureAll(
  options: ResolvedBenchOptions,
  { request, world, where, worldFallback, threads }: BenchEnvironment,
  { signal, onProgress, onNote, baseline, claims }: MeasureOptions,
): Promise<{ readonly measured: Bench; readonly directory: RunDirectory }> {
  const started = new Date();
  const startedAt = started.toISOString();
  const name = `bench-${nameOf(request)}`;
  const directory = await createRunDirectory(options.store, name, started);
  const { path } = directory;
  claims.use(await claimDirectory(path));
  const estimate = estimateDuration(request, world);
  onNote?.(formatHeading(request, { where, estimate, directory: path }));
  const warnings = listWarnings(request);
  for (const warning of warnings) onNote?.(`warning: ${warning}`);
  for (const line of await removeLeftovers(world)) onNote?.(line);
  await using generator = createLoadGenerator(threads);
  await using progress = createBenchProgress({
    onProgress,
    onNote,
    directory: path,
    startedAt,
    cells: listPlannedCells(request),
    rounds: estimate.rounds,
    expectedMs: estimate.roundMs,
    roundMs: computeRoundMs(request.timeMs),
    tally: () => generator.tally,
  });
  const pinning =
    options.pinning === 'off' ? { whyNot: '--pinning off' } : await planPinning(request, threads);
  const measured = await executeBench({
    request,
    world,
    generator,
    pinner: createPinner(pinning),
    directory: path,
    name: directory.name,
    command: formatBenchCommand(options, request),
    progress,
    onNote,
    compare: (partial) => baseline.preview(partial),
    startedAt,
    runId: `bench-${randomUUID().slice(0, 8)}`,
    facts: {
      ...describeMachine(),
      ...describeCommit(),
      ...speedFacts(),
      world: where,
      ...(worldFallback !== undefined && { worldFallback }),
      ...(warnings.length > 0 && { warnings }),
    },
    journal: options.journal === 'on',
    signal,
  }).catch((cause: unknown) => {
    throw new RunAborted(directory, cause, 'benchmark');
  });
  return { measured, directory };
}

/** Lists the parts of the systems' definitions that dtest does not apply. */
function listWarnings({ subjects, known }: BenchRequest): string[] {
  return [...new Set(subjects.flatMap(({ system }) => known[system]?.warnings ?? []))];
}

function nameOf({ subjects }: BenchRequest): string {
  const systems = [...new Set(subjects.map(({ system }) => system))];
  return systems.length <= 4 ? systems.join('-') : `${systems.slice(0, 3).join('-')}-and-others`;
}

/** Returns hardware details that affect the results. */
function speedFacts(): Readonly<Record<string, Json>> {
  return { cpu: cpus()[0]?.model ?? 'unknown', memoryMb: Math.round(totalmem() / 2 ** 20) };
}

/**
 * Options that are not copied as flags: systems become arguments, the resolved world and seed are
 * appended, and the results directory is omitted.
 */
const excluded = ['systems', 'world', 'seed', 'store'];

/** Formats the command that reproduces the benchmark. */
function formatBenchCommand(options: ResolvedBenchOptions, { world, seed }: BenchRequest): string {
  const defaults = new Map(Object.entries(validateOptions(benchOptions, {})));
  const overridden = Object.entries(options).filter(
    ([name, value]) => !excluded.includes(name) && !sameData(value, defaults.get(name)),
  );
  const flags = formatArguments(benchOptions, Object.fromEntries(overridden));
  const args = [...omitEmpty(options.systems), ...flags, '--world', world, '--seed', String(seed)];
  return ['dtest bench', ...args.map(shellQuote)].join(' ');
}
