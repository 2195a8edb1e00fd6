// Timeouts in the figures that decide `run`, `bench` and `compare`.
// @module-tag gate
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Bench, BenchRound } from '../../core/run/bench.ts';
import type { Run, RunStats } from '../../core/run/run.ts';
import { tries } from '../../core/testing/tries.ts';
import { summarizeCells } from '../../reports/benchmark/cells.ts';
import { buildBenchTable } from '../../reports/benchmark/metrics-table.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { createComparisonDocument } from '../../reports/comparison/document.ts';
import { formatMeasured } from '../../reports/format.ts';
import { formatTextTable } from '../../reports/table.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { encodeTag, phaseCodes } from '../../results/op-log/codes.ts';
import { emptyColumns } from '../../results/op-log/columns.ts';
import { computeRunStats } from '../../runner/verdict/stats.ts';
import { checkThreshold, parseThreshold } from '../../runner/verdict/thresholds.ts';
import { compareBenches } from './compare/compare-benches.ts';
import { compareRuns } from './compare/compare-runs.ts';
import { parseGates } from './compare/gate.ts';
import { sampleBench } from './compare/testing/sample-bench.ts';
import { encodeLatencies, measurePeriod } from './load/metrics/measurement.ts';
import { evaluateObjective } from './run/objective.ts';
import { upgradeBench } from './run/read-bench.ts';
import { formatBrief } from '../../reports/document/blocks.ts';

const timeoutMs = 2000;
const durationMs = 4000;

/** How long the system takes for each request, in milliseconds. A negative time is a refusal. */
type Times = readonly number[];

/** Spreads the requests over the duration, so that slow ones end after it. Each has its own client. */
function listRequests(times: Times) {
  return times.map((timeMs, at) => ({
    callNs: (1e6 * durationMs * at) / times.length,
    waitNs: 1e6 * Math.min(Math.abs(timeMs), timeoutMs),
    reason:
      timeMs < 0 ? ('refused' as const) : timeMs >= timeoutMs ? ('timeout' as const) : undefined,
  }));
}

const templateRun = sampleRun({ ops: 4, seconds: 1 });

function createRun(times: Times): Run {
  const events = listRequests(times).flatMap(({ callNs, waitNs, reason }, process): OpEvent[] => {
    const invoke = {
      index: 0,
      process,
      op: 'read',
      value: null,
      phase: 'invoke',
      timeNs: callNs,
    } as const;
    return [
      invoke,
      {
        ...invoke,
        timeNs: callNs + waitNs,
        ...(reason ? { phase: 'fail', reason } : { phase: 'ok' }),
      },
    ];
  });
  const history = historyOf(events.sort((one, other) => one.timeNs - other.timeNs));
  const stats = computeRunStats(history, 1e6 * durationMs, 0, timeoutMs);
  const { plan, results } = templateRun;
  return { ...templateRun, history, plan: { ...plan, timeoutMs }, results: { ...results, stats } };
}

const templateBench = sampleBench({ seed: 1, subjects: ['old', 'new'], clients: [8], rounds: 3 });

function createRound(times: Times, template = templateBench.rounds[0]!): BenchRound {
  const columns = emptyColumns(times.length);
  columns.count = times.length;
  for (const [at, { callNs, waitNs, reason }] of listRequests(times).entries()) {
    columns.tag[at] = encodeTag('read');
    columns.phase[at] = reason === undefined ? phaseCodes.ok : phaseCodes.fail;
    columns.dueNs[at] = columns.callNs[at] = callNs;
    columns.endNs[at] = callNs + waitNs;
    columns.error[at] = columns.reasons.push(reason) - 1;
  }
  const measured = measurePeriod(columns, 0, 1e6 * durationMs, { timeoutMs });
  const { counts, reasons } = measured;
  return { ...template, measuredMs: durationMs, counts, reasons, ...encodeLatencies(measured) };
}

function createBench(baseline: Times, candidate: Times): Bench {
  const rounds = templateBench.rounds.map((round) =>
    createRound(round.cell.startsWith('old') ? baseline : candidate, round),
  );
  return { ...templateBench, rounds };
}

function compareBench(bench: Bench, gates: string): Comparison {
  return compareBenches([{ bench, path: '', label: '' }], {
    gates: parseGates(gates),
    metrics: [],
  });
}

function compareRepeatedRuns(baseline: Run, candidate: Run, gates: string): Comparison {
  const repeat = (label: string, run: Run) => ({
    label,
    runs: [run, run, run] as const,
    siblings: [],
  });
  return compareRuns([repeat('old', baseline), repeat('new', candidate)], {
    gates: parseGates(gates),
    metrics: [],
  });
}

/** One request in five is slow. */
function withTail(slowMs: number, usualMs = 5): Times {
  return Array.from({ length: 40 }, (_, at) => (at % 5 === 0 ? slowMs : usualMs));
}

describe('making some requests slower, up to a timeout, never improves', () => {
  const figure = fc.constantFrom('p50', 'p90', 'p99', 'max', 'mean');
  const time = fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 2200 }));
  const delay = fc.oneof(fc.constant(0), fc.constant(0), fc.nat(300), fc.constant(20_000));
  const slowdown = fc
    .array(fc.tuple(time, delay), { minLength: 3, maxLength: 30 })
    .map((pairs) => ({
      faster: pairs.map(([timeMs]) => timeMs),
      slower: pairs.map(([timeMs, delayMs]) => timeMs + delayMs),
    }));
  const threshold = fc
    .tuple(figure, fc.integer({ min: 1, max: 3000 }))
    .map(([name, limit]) => parseThreshold(`${name}<${limit}ms`));

  it.each([
    [
      'a threshold of run',
      (times: Times, limit) => checkThreshold(limit, createRun(times).results.stats).met,
    ],
    [
      'an objective of bench',
      (times: Times, limit) =>
        evaluateObjective(limit, templateBench.cells[0]!, createRound(times)).met,
    ],
  ] satisfies [string, (times: Times, limit: ReturnType<typeof parseThreshold>) => boolean][])(
    '%s',
    async (_, isMet) => {
      const property = fc.property(slowdown, threshold, ({ faster, slower }, limit) => {
        expect(Number(isMet(slower, limit))).toBeLessThanOrEqual(Number(isMet(faster, limit)));
      });
      await fc.assert(property, { numRuns: tries(1000) });
    },
  );

  it.each([
    [
      'a gate between benchmarked systems',
      (baseline: Times, candidate: Times, gate: string) =>
        compareBench(createBench(baseline, candidate), gate),
    ],
    [
      'a gate between runs',
      (baseline: Times, candidate: Times, gate: string) =>
        compareRepeatedRuns(createRun(baseline), createRun(candidate), gate),
    ],
  ])('%s', async (_, compare) => {
    const baselines = fc.array(time, { minLength: 3, maxLength: 30 });
    const property = fc.property(
      baselines,
      slowdown,
      figure,
      (baseline, { faster, slower }, name) => {
        const [before, after] = [faster, slower].map((times) => {
          const { exitCode, rows } = compare(baseline, times, `${name}>+10%`);
          const { verdict } = rows.find((row) => row.figure === name)!;
          return { exitCode, rank: verdict === 'better' ? 0 : verdict === 'worse' ? 2 : 1 };
        });
        // The exit codes ascend too: 0 passed, 2 not known, 3 missed.
        expect(after!.exitCode).toBeGreaterThanOrEqual(before!.exitCode);
        expect(after!.rank).toBeGreaterThanOrEqual(before!.rank);
      },
    );
    await fc.assert(property, { numRuns: tries(250) });
  });
});

describe('a percentile among the timeouts', () => {
  const hanging = withTail(20_000);

  it('misses even a threshold above the timeout, and leaves the latency of successes as it was', () => {
    const { stats } = createRun(hanging).results;
    const missed = checkThreshold(parseThreshold('p99<5s'), stats);
    expect([missed.met, formatMeasured(missed)]).toEqual([false, 'over 2 s']);
    expect(checkThreshold(parseThreshold('p50<6ms'), stats).met).toBe(true);
    expect(stats.latencyMs.max).toBeCloseTo(5, 1);
  });

  it('is shown as a lower bound, and misses a gate', () => {
    const bench = createBench(withTail(1200), hanging);
    expect(formatTextTable(buildBenchTable(summarizeCells(bench)))).toContain('over 2 s');
    const { exitCode, gates } = compareBench(bench, 'p99>+10%');
    expect([exitCode, gates[0]?.reasons[0]]).toEqual([
      3,
      expect.stringContaining('1.2 s → over 2 s'),
    ]);
  });

  it('passes no gate, even if the bound is within its limit', () => {
    for (const baseline of [withTail(1950), hanging]) {
      expect(compareBench(createBench(baseline, hanging), 'p99>+10%').exitCode).toBe(2);
    }
  });

  it('is also found in results that saved only the number of timeouts', () => {
    const bench = createBench(withTail(1200), hanging);
    const rounds = bench.rounds.map(({ timeouts: _, lateLatencies: _late, ...round }) => round);
    expect(compareBench(upgradeBench({ ...bench, rounds }), 'p99>+10%').exitCode).toBe(3);
    const run = createRun(hanging);
    const { withTimeouts: _, ...stats }: RunStats = run.results.stats;
    const older = { ...run, results: { ...run.results, stats } };
    expect(compareRepeatedRuns(createRun(withTail(1200)), older, 'p99>+10%').exitCode).toBe(3);
  });
});

it('a system that refuses its slow requests is called faster only together with its errors', () => {
  const comparison = compareBench(createBench(withTail(300), withTail(-1)), 'p99>+10%');
  const lines = formatBrief(createComparisonDocument(comparison, { color: false })).split('\n');
  const claims = lines.filter((line) => /faster|better/u.test(line));
  expect(claims.length).toBeGreaterThan(2);
  for (const line of claims) expect(line).toContain('more errors');
  expect(claims[0]).toContain('20 % against 0 %');
});
