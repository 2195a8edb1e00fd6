import { errorPercent } from '../../core/errors.ts';
import type { OpEvent } from '../../core/event.ts';
import { isError } from '../../core/reason.ts';
import type { LatencyStats, Run, RunStats } from '../../core/run.ts';
import { visitOperations } from '../../reports/evidence/witness.ts';
import { createNodeNamer } from '../../reports/node-names.ts';
import { mergeValidity } from '../../core/verdict.ts';
import { type Latencies, createLatencies } from '../../core/latencies.ts';
import { computeMean } from './intervals.ts';
import { isRatio, quantiles } from './metrics.ts';
import type { Rounds, Side } from './sides.ts';

/** A single run has no rounds, so it is split into time blocks that take their place. */
const maxBlocks = 12;
const minBlocks = 5;
const minBlockMs = 500;

/**
 * Converts a run to one side of a comparison, with each time block as a round. Blocks are long
 * enough to be nearly independent (batch means), but cannot show run-to-run variation. Their mean
 * equals the metric of the whole run.
 */
export function runToSide(run: Run, label: string): Side {
  return createSide([run], label, recenter(runMetrics(run.results.stats), splitIntoBlocks(run)));
}

/** Converts repeated runs to one side of a comparison, with each run as a round. */
export function repeatedRunsToSide(runs: readonly [Run, ...Run[]], label: string): Side {
  const perRun = runs.map(({ results }) => runMetrics(results.stats));
  const names = new Set(perRun.flatMap((each) => Object.keys(each)));
  const rounds = [...names].map(
    (name) => [name, perRun.map((each) => each[name] ?? null)] as const,
  );
  return createSide(runs, label, Object.fromEntries(rounds));
}

function createSide(runs: readonly [Run, ...Run[]], label: string, rounds: Rounds): Side {
  const [{ startedAt, command }] = runs;
  return {
    label,
    paths: runs.map(({ path }) => path),
    startedAt,
    command,
    valid: mergeValidity(runs.map(({ results }) => results.valid)),
    cells: [{ name: '', label: '', key: '', rounds, caveats: runs.flatMap(collectCaveats) }],
  };
}

/**
 * Shifts or scales the blocks so that their mean equals the metric of the whole run. A run's
 * percentile is not the mean of its blocks' percentiles.
 */
function recenter(whole: Readonly<Record<string, number | null>>, rounds: Rounds): Rounds {
  const moved = Object.entries(rounds).map(([name, values]) => {
    const measured = values.filter((value) => value !== null);
    const mean = computeMean(measured);
    const figure = whole[name] ?? mean;
    const move = (value: number): number =>
      isRatio(name) && mean > 0 ? (value * figure) / mean : value + figure - mean;
    return [name, values.map((value) => (value === null ? null : move(value)))];
  });
  return Object.fromEntries(moved) as Rounds;
}

/** Returns the number of blocks for a run of this duration. */
function countBlocks(durationMs: number): number {
  return Math.max(minBlocks, Math.min(maxBlocks, Math.floor(durationMs / minBlockMs)));
}

/** Returns the metrics of a whole run by name. */
export function runMetrics(stats: RunStats): Readonly<Record<string, number | null>> {
  const { ok } = stats.counts;
  const { latencyMs } = stats;
  const measured = ok === 0 ? {} : namedQuantiles('', latencyMs);
  const byOp = Object.entries(stats.byOp)
    .filter(([, each]) => each.ok > 0)
    .map(([op, each]) => namedQuantiles(`${op}.`, each.latencyMs));
  return {
    throughput: stats.throughput,
    errors: errorPercent(stats),
    ...(ok === 0 ? {} : { max: latencyMs.max, mean: latencyMs.mean }),
    ...(Object.assign({}, measured, ...byOp) as Record<string, number>),
  };
}

function namedQuantiles(
  prefix: string,
  { p50, p90, p99, p999 }: LatencyStats,
): Readonly<Record<string, number>> {
  return {
    [`${prefix}p50`]: p50,
    [`${prefix}p90`]: p90,
    [`${prefix}p99`]: p99,
    [`${prefix}p99.9`]: p999,
  };
}

interface Block {
  ok: number;
  all: number;
  errors: number;
  readonly latency: Map<string, Latencies>;
}

function splitIntoBlocks(run: Run): Rounds {
  const { durationMs, unissued } = run.results.stats;
  const count = countBlocks(durationMs);
  const blockNs = (durationMs * 1e6) / count;
  const blocks = Array.from({ length: count }, (): Block => ({
    ok: 0,
    all: 0,
    errors: 0,
    latency: new Map(),
  }));
  const blockAt = (timeNs: number): Block | undefined => blocks[Math.floor(timeNs / blockNs)];
  const countError = (timeNs: number): void => {
    const block = blockAt(timeNs);
    if (block === undefined) return;
    block.all++;
    block.errors++;
  };
  let lastDueNs = 0;
  visitOperations(run.history, ({ invoke, complete }) => {
    if (invoke.timeNs >= durationMs * 1e6) return;
    lastDueNs = Math.max(lastDueNs, invoke.dueNs ?? invoke.timeNs);
    if (complete === undefined) countError(invoke.timeNs);
    else account(complete, invoke, blockAt);
  });
  // Operations are sent in the order in which they are due, so unsent ones come after all others.
  for (let each = 1; each <= unissued; each++)
    countError(lastDueNs + ((durationMs * 1e6 - lastDueNs) * each) / (unissued + 1));
  return blocksToRounds(blocks, blockNs);
}

/**
 * An operation counts toward throughput in the block in which it completed, and toward latency and
 * errors in the block in which it was due.
 */
function account(
  event: OpEvent,
  invoke: OpEvent,
  blockAt: (timeNs: number) => Block | undefined,
): void {
  const dueNs = invoke.dueNs ?? invoke.timeNs;
  const due = blockAt(dueNs);
  const ended = blockAt(event.timeNs);
  if (due !== undefined) {
    due.all++;
    if (isError(event)) due.errors++;
  }
  if (event.phase !== 'ok') return;
  if (ended !== undefined) ended.ok++;
  if (due === undefined) return;
  for (const name of ['', `${event.op}.`]) {
    const histogram = due.latency.get(name) ?? createLatencies();
    due.latency.set(name, histogram);
    histogram.record(event.timeNs - dueNs);
  }
}

function blocksToRounds(blocks: readonly Block[], blockNs: number): Rounds {
  const prefixes = new Set(blocks.flatMap(({ latency }) => [...latency.keys()]));
  const rounds: Record<string, (number | null)[]> = {
    throughput: blocks.map(({ ok }) => ok / (blockNs / 1e9)),
    errors: blocks.map(({ all, errors }) => (all === 0 ? null : (100 * errors) / all)),
  };
  const measure = (prefix: string, read: (of: Latencies) => number): (number | null)[] =>
    blocks.map(({ latency }) => {
      const histogram = latency.get(prefix);
      return histogram === undefined ? null : read(histogram);
    });
  for (const prefix of prefixes) {
    for (const [name, percentile] of Object.entries(quantiles))
      rounds[`${prefix}${name}`] = measure(prefix, (histogram) =>
        histogram.percentileMs(percentile),
      );
  }
  rounds.mean = measure('', (histogram) => histogram.stats().mean);
  rounds.max = measure('', (histogram) => histogram.stats().max);
  return rounds;
}

function collectCaveats({ plan, results }: Run): readonly string[] {
  const { unissued, counts } = results.stats;
  return [
    ...(unissued > 0
      ? [`${unissued} operations were due but never sent, so real latencies are worse than shown`]
      : []),
    ...(results.valid === 'valid'
      ? []
      : [`the run is ${results.valid}: ${createNodeNamer(plan)(results.reason)}`]),
    ...(counts.ok === 0 ? ['no operation succeeded'] : []),
  ];
}
