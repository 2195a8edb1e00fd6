import { sumReasons } from '../../core/history/errors.ts';
import type { Bench } from '../../core/run/bench.ts';
import { describeSharedParameters } from '../../reports/benchmark/cell-labels.ts';
import { type MeasuredCell, summarizeCells } from '../../reports/benchmark/cells.ts';
import { buildCostTable, costCaption, explainDifference } from '../../reports/benchmark/costs.ts';
import { buildBenchTable } from '../../reports/benchmark/metrics-table.ts';
import { buildNetworkTable, networkCaption } from '../../reports/benchmark/network.ts';
import { describeObjective } from '../../reports/benchmark/objectives.ts';
import { describePinning, listNotes, listProblems } from '../../reports/benchmark/notes.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import {
  type TextOptions,
  formatComparison,
  joinParagraphs,
} from '../../reports/comparison/text.ts';
import { digits, duration, plural, rate } from '../../reports/format.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { formatErrors } from '../../reports/outcomes.ts';
import { computeMean } from '../../commands/bench/compare/intervals.ts';
import { type Table, formatTextTable } from '../../reports/table.ts';

/** Where a benchmark was saved and how it finished. */
export interface BenchOutcome extends Omit<TextOptions, 'verbose'> {
  readonly comparison: Comparison | null;
  readonly path: string;
  /** Whether Ctrl-C interrupted it. */
  readonly interrupted: boolean;
  /** Why the report could not be rendered, or null. */
  readonly problem: string | null;
}

/** Formats all of a benchmark for the terminal: the answer, its reasons, and notes. */
export function formatBench(bench: Bench, outcome: BenchOutcome): string {
  const { comparison, interrupted } = outcome;
  const measured = summarizeCells(bench).filter(({ rounds }) => rounds.length > 0);
  const formatCells = (caption: string, table: Table<MeasuredCell>): string[] =>
    table.rows.length === 0 ? [] : [caption, formatTextTable(table)];
  return joinParagraphs([
    interrupted ? [`ended early, after ${plural(bench.rounds.length, 'round')}`] : [],
    listProblems(bench),
    bench.objectives.map((objective) => describeObjective(bench, objective).sentence),
    comparison === null ? [] : [formatComparison(comparison, { ...outcome, verbose: true })],
    [formatTextTable(buildBenchTable(measured)) || 'nothing was measured'],
    [...formatCells(costCaption, buildCostTable(measured)), ...explainDifference(measured)],
    formatCells(networkCaption, buildNetworkTable(measured)),
    [...errorLines(measured), ...listFaultLines(measured), ...listNotes(bench).flat()],
    factLines(bench, outcome),
  ]);
}

function factLines(bench: Bench, { path, problem }: BenchOutcome): string[] {
  const valid = bench.rounds.filter(({ verdict }) => verdict.valid === 'valid');
  return [
    `measured   ${oneLine(describeSharedParameters(bench.cells), 300)}`,
    `valid      ${valid.length} of ${plural(bench.rounds.length, 'round')}`,
    `saved      ${path}/bench.json`,
    ...(bench.rounds.length === 0 ? [] : [`report     ${problem ?? `${path}/bench-report.html`}`]),
    ...(typeof bench.facts.world === 'string' ? [`world      ${bench.facts.world}`] : []),
    ...(typeof bench.facts.worldFallback === 'string'
      ? [`warning    ${oneLine(bench.facts.worldFallback, 800)}`]
      : []),
    ...(bench.pinning === undefined
      ? []
      : [`pinning    ${oneLine(describePinning(bench.pinning), 200)}`]),
    `reproduce  ${bench.command}`,
  ];
}

/** Formats the error counts of each cell that had errors. */
function errorLines(measured: readonly MeasuredCell[]): string[] {
  return measured.flatMap(({ label, rounds }) => {
    const sum = (of: 'ok' | 'fail' | 'info'): number =>
      rounds.reduce((total, { counts }) => total + counts[of], 0);
    const errors = formatErrors({
      counts: { ok: sum('ok'), fail: sum('fail'), info: sum('info') },
      reasons: sumReasons(rounds.map(({ reasons = {} }) => reasons)),
    });
    return errors === '' ? [] : [`${label}: ${errors}`];
  });
}

/** Says for each cell with a fault what that has cost. */
export function listFaultLines(measured: readonly MeasuredCell[]): string[] {
  return measured.flatMap(({ label, rounds }) => {
    const faults = rounds.flatMap((round) => round.faults);
    if (faults.length === 0) return [];
    const recoveryTimes = faults.flatMap(({ recoveredAfterMs }) =>
      recoveredAfterMs === null ? [] : [recoveredAfterMs],
    );
    const recovered =
      recoveryTimes.length < faults.length
        ? `back at 90 % in ${recoveryTimes.length} of ${faults.length} rounds`
        : `back at 90 % after ${duration(computeMean(recoveryTimes))}`;
    const without = computeMean(faults.map(({ withoutServiceMs }) => withoutServiceMs));
    const errors = computeMean(faults.map((fault) => fault.errors));
    return [
      `${label}: ${duration(without)} without service, ${recovered}, ${digits(errors)} errors; ${compareRates(rounds)}`,
    ];
  });
}

/** Gives the two figures of a run: from the warm-up to the fault, and while the fault is active. */
function compareRates(rounds: MeasuredCell['rounds']): string {
  const before: number[] = [];
  const under: number[] = [];
  for (const { windows, windowMs, warmUpMs, faults } of rounds) {
    const { beginMs = 0, endMs = 0 } = faults[0] ?? {};
    for (const { atMs, ok } of windows) {
      if (atMs < warmUpMs || atMs >= endMs) continue;
      (atMs + windowMs <= beginMs ? before : under).push((1000 * ok) / windowMs);
    }
  }
  return `${rate(computeMean(before))} before the fault, ${rate(computeMean(under))} under it`;
}
