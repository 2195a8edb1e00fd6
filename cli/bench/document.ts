import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Bench } from '../../core/run/bench.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import { describeSharedParameters } from '../../reports/benchmark/cell-labels.ts';
import {
  type MeasuredCell,
  chooseLeadGroup,
  selectKeyCells,
  summarizeCells,
} from '../../reports/benchmark/cells.ts';
import { buildCostTable, costCaption, explainDifference } from '../../reports/benchmark/costs.ts';
import { buildBenchTable } from '../../reports/benchmark/metrics-table.ts';
import { describePinning, listNotes, listProblems } from '../../reports/benchmark/notes.ts';
import {
  buildSubjectTable,
  listMeasuredSubjects,
  listUnequalTerms,
} from '../../reports/benchmark/subjects.ts';
import { describeObjective } from '../../reports/benchmark/objectives.ts';
import {
  type Block,
  type Document,
  abridge,
  allowOmission,
  detail,
  keep,
  spacing,
  weights,
} from '../../reports/document/blocks.ts';
import { omitRepeats } from '../../reports/document/repeats.ts';
import {
  type NextStep,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from '../../reports/document/rows.ts';
import { markGate } from '../../reports/comparison/format.ts';
import { listOtherHeadlines } from '../../reports/comparison/headlines.ts';
import { buildRankingTable } from '../../reports/comparison/tables.ts';
import { plural } from '../../reports/format.ts';
import { type Table, formatTextTable } from '../../reports/table.ts';
import { buildNetworkTable, networkCaption } from '../../reports/benchmark/network.ts';
import {
  type ComparisonStyle,
  createComparisonDocument,
} from '../../reports/comparison/document.ts';
import { listErrorLines, listFaultLines } from './cell-lines.ts';
import {
  type Element,
  command,
  gap,
  list,
  path as pathElement,
  row,
  table,
} from '../../reports/document/elements.ts';
import { describeOpen } from '../../core/verdict/obligations.ts';

/** Where a benchmark was saved and how it finished. */
export interface BenchOutcome extends ComparisonStyle {
  readonly comparison: Comparison | null;
  readonly path: string;
  /** Whether Ctrl-C interrupted it. */
  readonly interrupted: boolean;
  /** Why the report could not be rendered, or null. */
  readonly problem: string | null;
}

/** Creates the document of a benchmark: the answer, its reasons, and notes. `notes` are the command's own. */
export function createBenchDocument(
  bench: Bench,
  { comparison, path, problem, interrupted, ...style }: BenchOutcome,
  outcome: Outcome,
  notes: readonly string[],
): Document {
  const measured = summarizeCells(bench).filter(({ rounds }) => rounds.length > 0);
  const said = bench.rounds.find(({ verdict }) => outcome.reason.endsWith(verdict.reason));
  const problems = listProblems(bench)
    .filter((line) => said === undefined || !line.endsWith(said.verdict.reason))
    .map((line) => omitRepeats(line, said?.verdict.reason ?? ''));
  const ranking = comparison && formatTextTable(buildRankingTable(comparison), style);
  const tables = ranking
    ? [ranking]
    : [measured, selectKeyCells(chooseLeadGroup(measured))].map((cells) =>
        formatTextTable(buildBenchTable(cells), { wraps: false }),
      );
  const { world, worldFallback } = bench.facts;
  const where = typeof world === 'string' ? ` (${world.replace(/ \(.*/u, '')})` : '';
  const rounds = plural(bench.rounds.length, 'round');
  const earlyEnd = interrupted ? [`ended early, after ${rounds}`] : [];
  const warnings = [
    ...earlyEnd,
    ...notes,
    ...(typeof worldFallback === 'string' ? [worldFallback] : []),
    ...listNotes(bench).flat(),
    // The notes above do not cover an earlier benchmark.
    ...(hasEarlierBaseline(comparison) ? (comparison?.warnings ?? []) : []),
  ];
  const objectives = bench.objectives.map((each) => describeObjective(bench, each).sentence);
  const unequal = [
    ...listUnequalTerms(listMeasuredSubjects(bench)),
    ...(comparison?.unequal ?? []),
  ];
  const hasFault = bench.cells.some(({ fault }) => fault !== null);
  const report = bench.rounds.length === 0 ? `${path}/bench.json` : `${path}/bench-report.html`;
  const compared = comparison === null ? [] : createComparisonDocument(comparison, style).blocks;
  const blocks = [
    spacing,
    detail(list(earlyEnd), gap, list(listProblems(bench)), gap, list(objectives), gap),
    detail(
      ...compared.flatMap(({ elements }) => elements),
      gap,
      ...listMeasurements(measured, comparison),
      gap,
      table(buildSubjectTable(listMeasuredSubjects(bench))),
    ),
    detail(list([...listNotes(bench).flat(), ...notes]), gap, ...listFactRows(bench, path)),
    ...abridge(
      { forms: tables.map((table) => table.split('\n')), weight: weights.advice },
      spacing,
      createListRow('problem', problems, weights.evidence),
      createListRow('objective', objectives, weights.evidence),
      createListRow('unequal', [...new Set(unequal)], weights.evidence),
      ...(comparison === null ? [] : listComparisonBlocks(comparison)),
      allowOmission(createListRow('why', explainDifference(measured, comparison), weights.detail)),
      createListRow('fault', listFaultLines(measured), weights.evidence),
      createListRow('note', [...new Set(warnings)], weights.context),
      createRow('tested', `${describeSharedParameters(bench.cells)}${where}`, weights.context),
      createUntriedRow(
        [
          ...(hasFault ? [] : ['correctness under faults (dtest run tests that)']),
          ...describeOpen(bench.obligations ?? []),
        ],
        1,
      ),
    ),
    createLiteralRow('report', problem ?? report),
    detail(command('reproduce', bench.command)),
    createNextRow(chooseNextStep(bench, path, outcome)),
  ];
  return { outcome, subject: `${bench.name}, ${rounds}`, blocks };
}

function listMeasurements(
  measured: readonly MeasuredCell[],
  comparison: Comparison | null,
): Element[] {
  const addCaption = (text: string, content: Table<MeasuredCell>): Element[] =>
    content.rows.length === 0 ? [] : [{ kind: 'heading', text }, table(content)];
  return [
    measured.length === 0 ? list(['nothing was measured']) : table(buildBenchTable(measured)),
    gap,
    ...addCaption(costCaption, buildCostTable(measured)),
    list(explainDifference(measured, comparison)),
    gap,
    ...addCaption(networkCaption, buildNetworkTable(measured)),
    gap,
    list([...listErrorLines(measured), ...listFaultLines(measured)]),
  ];
}

function listFactRows({ cells, rounds, facts, pinning }: Bench, directory: string): Element[] {
  const { world, worldFallback } = facts;
  const valid = rounds.filter(({ verdict }) => verdict.valid === 'valid');
  return [
    row('measured', describeSharedParameters(cells)),
    row('valid', `${valid.length} of ${plural(rounds.length, 'round')}`),
    row('world', typeof world === 'string' ? world : ''),
    row('warning', typeof worldFallback === 'string' ? worldFallback : ''),
    row('pinning', pinning && describePinning(pinning)),
    pathElement('saved', `${directory}/bench.json`),
  ];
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

function chooseNextStep(
  { command, failures = [] }: Bench,
  path: string,
  { exitCode }: Outcome,
): NextStep {
  if (failures.length > 0) return { command, purpose: 'once you have solved the problem above' };
  if (exitCode !== exitCodes.valid) return { command, purpose: 'measures again' };
  return {
    command: `dtest compare ${shellQuote(path)} latest`,
    purpose: 'once you have measured a change too',
  };
}
