import type { Bench } from '../../../core/run/bench.ts';
import { describeCellById } from '../../../reports/benchmark/cell-labels.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { buildComparisonCases } from '../../../reports/comparison/junit.ts';
import { plural } from '../../../reports/format.ts';
import { type JunitCase, junitDocument } from '../../../reports/junit-document.ts';
import type { Notice } from './github.ts';
import { buildComparisonNotices } from './notices.ts';
import { listRoundFindings } from '../../../reports/benchmark/notes.ts';
import type { Outcome } from '../../../core/verdict/exit-codes.ts';

/** The input for a benchmark's CI reports. */
export interface BenchReport {
  readonly bench: Bench;
  readonly path: string;
  readonly comparison: Comparison | null;
}

/**
 * Formats JUnit XML with a test case for each cell and gate. A cell fails if any round is not
 * valid.
 */
export function renderBenchJunit(
  { bench, path, comparison }: BenchReport,
  outcome: Outcome,
): string {
  const cells = bench.cells.map(({ id }): JunitCase => {
    const bad = bench.rounds.filter(
      ({ cell, verdict }) => cell === id && verdict.valid !== 'valid',
    );
    const worst = bad.find(({ verdict }) => verdict.valid === 'invalid') ?? bad[0];
    const failed = (bench.failures ?? []).filter(({ cell }) => cell === id);
    if (failed.length > 0 && worst?.verdict.valid !== 'invalid') {
      const message = `${plural(failed.length, 'round')} could not be measured`;
      const text = failed.map(({ round, why }) => `round ${round}: ${why}`).join('\n');
      return { name: id, problem: { kind: 'error', type: 'not measured', message, text } };
    }
    if (worst === undefined) return { name: id, problem: null };
    const text = bad.map(({ round, verdict }) => `round ${round}: ${verdict.reason}`).join('\n');
    const { valid, reason } = worst.verdict;
    return { name: id, problem: { kind: 'failure', type: valid, message: reason, text } };
  });
  if (bench.isUnfinished) {
    const message = `interrupted after ${plural(bench.rounds.length, 'round')}`;
    cells.push({
      name: 'all rounds',
      problem: { kind: 'failure', type: 'unknown', message, text: message },
    });
  }
  return junitDocument({
    name: bench.name,
    className: 'dtest.bench',
    outcome,
    startedAt: bench.startedAt,
    seconds: bench.rounds.reduce((sum, each) => sum + each.warmUpMs + each.measuredMs, 0) / 1000,
    properties: { seed: bench.seed, command: bench.command },
    cases: [...cells, ...(comparison === null ? [] : buildComparisonCases(comparison))],
    output: [...listRoundFindings(bench), bench.command, `${path}/bench.json`].join('\n'),
  });
}

/** Builds the CI annotations of a benchmark. */
export function buildBenchNotices({ bench, comparison }: BenchReport): readonly Notice[] {
  const wrong = bench.rounds.filter(({ verdict }) => verdict.valid !== 'valid');
  return [
    ...wrong.map(({ cell, round, verdict }): Notice => ({
      level: verdict.valid === 'invalid' ? 'error' : 'warning',
      title: `${describeCellById(bench, cell)}, round ${round}: ${verdict.valid}`,
      message: `${verdict.reason}\n${bench.command}`,
    })),
    ...(bench.failures ?? []).map(({ cell, round, why }): Notice => ({
      level: 'error',
      title: `${describeCellById(bench, cell)}, round ${round}: not measured`,
      message: `${why}\n${bench.command}`,
    })),
    ...(comparison === null ? [] : buildComparisonNotices(comparison)),
  ];
}
