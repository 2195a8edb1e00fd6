import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Bench } from '../../core/run/bench.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import { describeSharedParameters } from '../../reports/benchmark/cell-labels.ts';
import { chooseLeadGroup, selectKeyCells, summarizeCells } from '../../reports/benchmark/cells.ts';
import { explainDifference } from '../../reports/benchmark/costs.ts';
import { buildBenchTable } from '../../reports/benchmark/metrics-table.ts';
import { listNotes, listProblems } from '../../reports/benchmark/notes.ts';
import { describeObjective } from '../../reports/benchmark/objectives.ts';
import {
  type Block,
  allowOmission,
  keep,
  layOut,
  spacing,
  weights,
} from '../../reports/brief/layout.ts';
import { omitRepeats } from '../../reports/brief/repeats.ts';
import {
  type NextStep,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from '../../reports/brief/rows.ts';
import { markGate } from '../../reports/comparison/format.ts';
import { listOtherHeadlines } from '../../reports/comparison/headlines.ts';
import { buildRankingTable } from '../../reports/comparison/tables.ts';
import { plural } from '../../reports/format.ts';
import { formatTextTable } from '../../reports/table.ts';
import { type BenchOutcome, listFaultLines } from './result-text.ts';

/** Formats what follows the headline of a benchmark. `notes` are the command's own. */
export function formatBriefBench(
  bench: Bench,
  { comparison, path, problem, interrupted, color }: BenchOutcome,
  outcome: Outcome,
  notes: readonly string[],
): string {
  const measured = summarizeCells(bench).filter(({ rounds }) => rounds.length > 0);
  const said = bench.rounds.find(({ verdict }) => outcome.reason.endsWith(verdict.reason));
  const problems = listProblems(bench)
    .filter((line) => said === undefined || !line.endsWith(said.verdict.reason))
    .map((line) => omitRepeats(line, said?.verdict.reason ?? ''));
  const ranking = comparison && formatTextTable(buildRankingTable(comparison), { color });
  const tables = ranking
    ? [ranking]
    : [measured, selectKeyCells(chooseLeadGroup(measured))].map((cells) =>
        formatTextTable(buildBenchTable(cells), { wraps: false }),
      );
  const { world, worldFallback } = bench.facts;
  const where = typeof world === 'string' ? ` (${world.replace(/ \(.*/u, '')})` : '';
  const warnings = [
    ...(interrupted ? [`ended early, after ${plural(bench.rounds.length, 'round')}`] : []),
    ...notes,
    ...(typeof worldFallback === 'string' ? [worldFallback] : []),
    ...listNotes(bench).flat(),
    // The notes above do not cover an earlier benchmark.
    ...(hasEarlierBaseline(comparison) ? (comparison?.warnings ?? []) : []),
  ];
  const objectives = bench.objectives.map((each) => describeObjective(bench, each).sentence);
  const hasFault = bench.cells.some(({ fault }) => fault !== null);
  const report = bench.rounds.length === 0 ? `${path}/bench.json` : `${path}/bench-report.html`;
  return layOut(outcome, [
    spacing,
    { forms: tables.map((table) => table.split('\n')), weight: weights.advice },
    spacing,
    createListRow('problem', problems, weights.evidence),
    createListRow('objective', objectives, weights.evidence),
    ...(comparison === null ? [] : listComparisonBlocks(comparison)),
    allowOmission(createListRow('why', explainDifference(measured), weights.detail)),
    createListRow('fault', listFaultLines(measured), weights.evidence),
    createListRow('note', [...new Set(warnings)], weights.context),
    createRow('tested', `${describeSharedParameters(bench.cells)}${where}`, weights.context),
    createUntriedRow(hasFault ? [] : ['correctness under faults (dtest run tests that)'], 1),
    createLiteralRow('report', problem ?? report),
    createNextRow(chooseNextStep(bench, path, outcome)),
  ]);
}

function hasEarlierBaseline(comparison: Comparison | null): boolean {
  return new Set(comparison?.things.flatMap(({ paths }) => paths)).size > 1;
}

function listComparisonBlocks(comparison: Comparison): Block[] {
  const gates = comparison.gates.map((gate) => `${gate.text} ${markGate(gate).text}`);
  const findings = listOtherHeadlines(comparison);
  return [
    gates.length === 0 ? keep([]) : createRow('gates', gates.join('; '), weights.evidence),
    allowOmission(createListRow('also', findings, weights.detail)),
  ];
}

function chooseNextStep({ command }: Bench, path: string, { exitCode }: Outcome): NextStep {
  if (exitCode !== exitCodes.valid) return { command, purpose: 'measures again' };
  return {
    command: `dtest compare ${shellQuote(path)} latest`,
    purpose: 'once you have measured a change too',
  };
}
