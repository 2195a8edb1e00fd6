import { formatWorld } from '../../core/cluster.ts';
import { sumReasons } from '../../core/errors.ts';
import type { Bench } from '../../core/bench.ts';
import { describeCellById, describeSharedConditions } from '../../reports/benchmark/cell-labels.ts';
import { type MeasuredCell, summarizeCells } from '../../reports/benchmark/cells.ts';
import { buildBenchTable } from '../../reports/benchmark/metrics-table.ts';
import { describeObjective } from '../../reports/benchmark/objectives.ts';
import {
  describeIntegerValues,
  describeWeakConsistency,
  describePinning,
} from '../../reports/benchmark/notes.ts';
import { digits, duration, plural } from '../../reports/format.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { formatErrors } from '../../reports/outcomes.ts';
import { computeMean } from '../../benchmark/compare/intervals.ts';
import { formatTextTable } from '../../reports/table.ts';

/** The printed length of a round's error; `bench.json` has the full text. */
const maxReasonLength = 500;

/** Where a benchmark was saved and how it finished. */
export interface BenchOutcome {
  readonly path: string;
  /** Whether Ctrl-C interrupted it. */
  readonly interrupted: boolean;
  /** Why the report could not be rendered, or null. */
  readonly problem: string | null;
}

/** Formats a benchmark for the terminal: one row per cell, followed by notes. */
export function formatBench(bench: Bench, { path, interrupted, problem }: BenchOutcome): string {
  const measured = summarizeCells(bench)
    .filter(({ rounds }) => rounds.length > 0)
    .map((each) => ({ ...each, label: describeCellById(bench, each.cell.id) }));
  return [
    ...(interrupted ? [`ended early, after ${plural(bench.rounds.length, 'round')}`] : []),
    ...(measured.length === 0
      ? ['nothing was measured']
      : [describeSharedConditions(bench.cells), formatTextTable(buildBenchTable(bench, measured))]),
    ...errorLines(measured),
    ...faultLines(measured),
    ...bench.objectives.map((objective) => describeObjective(bench, objective).sentence),
    ...verdictLines(bench),
    ...[describeWeakConsistency(bench), describeIntegerValues(bench)].filter(
      (note) => note !== null,
    ),
    ...limitLines(measured),
    ...failureLines(bench),
    '',
    `saved      ${path}/bench.json`,
    ...(bench.rounds.length === 0 ? [] : [`report     ${problem ?? `${path}/bench-report.html`}`]),
    ...(typeof bench.facts.world === 'string'
      ? [`world      ${formatWorld(bench.facts.world)}`]
      : []),
    ...(bench.pinning === undefined
      ? []
      : [`pinning    ${oneLine(describePinning(bench.pinning), 200)}`]),
    `reproduce  ${bench.command}`,
  ].join('\n');
}

/** A measured cell with its description. */
interface LabeledCell extends MeasuredCell {
  readonly label: string;
}

/** Formats the error counts of each cell that had errors. */
function errorLines(measured: readonly LabeledCell[]): string[] {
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

function faultLines(measured: readonly LabeledCell[]): string[] {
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
      `${label}: ${duration(without)} without service, ${recovered}, ${digits(errors)} errors`,
    ];
  });
}

function verdictLines(bench: Bench): string[] {
  const wrong = bench.rounds.filter(({ verdict }) => verdict.valid !== 'valid');
  const byReason = Map.groupBy(wrong, ({ verdict }) => `${verdict.valid}: ${verdict.reason}`);
  return [...byReason].map(([reason, all]) => {
    const [first] = all;
    const more = all.length > 1 ? ` and ${plural(all.length - 1, 'other round')}` : '';
    return `${describeCellById(bench, first?.cell ?? '')}, round ${first?.round ?? 0}${more}: ${reason}`;
  });
}

/** Formats one line per cell, so that a cluster that never starts does not hide other failures. */
function failureLines(bench: Bench): string[] {
  return [...Map.groupBy(bench.failures ?? [], ({ cell }) => cell)].map(
    ([cell, all]) =>
      `✗ ${describeCellById(bench, cell)}: ${plural(all.length, 'round')} could not be measured: ${oneLine(all[0]?.why ?? '', maxReasonLength)}`,
  );
}

/** Warns about cells in which the load generator was the bottleneck. */
function limitLines(measured: readonly LabeledCell[]): string[] {
  return measured.flatMap(({ label, rounds, limitedBy }) => {
    if (limitedBy === null) return [];
    const limited = rounds.filter(({ generator }) => generator.limitedBy !== null);
    return `${label}: limited by the generator in ${plural(limited.length, 'round')}: ${limitedBy}`;
  });
}
