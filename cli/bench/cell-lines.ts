// What errors and faults have cost each cell of a benchmark.
import { sumReasons } from '../../core/history/errors.ts';
import type { MeasuredCell } from '../../reports/benchmark/cells.ts';
import { digits, duration, rate } from '../../reports/format.ts';
import { formatErrors } from '../../reports/outcomes.ts';
import { computeMean } from '../../commands/bench/compare/intervals.ts';

/** Formats the error counts of each cell that had errors. */
export function listErrorLines(measured: readonly MeasuredCell[]): string[] {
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
