import { formatStartTime } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../../core/visible-text.ts';
import type { ComparedMetric, Comparison, GateOutcome } from '../../core/run/comparison.ts';
import { chooseTone, listOtherHeadlines, listUnequal } from './headlines.ts';
import { describeConfidence, markGate, nameGate } from './format.ts';
import { buildChangeTable, buildGateTable, buildRankingTable } from './tables.ts';
import { verdictStyles } from '../verdict-marks.ts';
import { type Block, type Document, abridge, detail, keep } from '../document/blocks.ts';
import { type Element, type Lines, gap, list, table } from '../document/elements.ts';
import { formatElements } from '../document/verbose.ts';

export interface ComparisonStyle {
  readonly color: boolean;
  /** Leaves out the comparison's reason, because the headline has it. Default: false. */
  readonly omitsReason?: boolean;
}

/** The number of rows, and of notes of one kind, that the brief form shows. */
const maxBriefRows = 8;
const maxBriefNotes = 4;

/** Creates the document of a comparison: conclusion, table, warnings and method. */
export function createComparisonDocument(comparison: Comparison, style: ComparisonStyle): Document {
  const { reason, things, rows, gates, warnings, basis } = comparison;
  const show = (...elements: readonly Element[]): Block => ({
    ...keep(formatElements(elements, style)),
    elements,
  });
  const changes = listChangeTables(comparison);
  const notes = warnings.map((each) => `note: ${each}`);
  const sides = things.map(
    (each, at) => `${at === 0 ? 'baseline' : 'against '}  ${formatResult(each)}`,
  );
  const blocks = [
    show(
      { ...list(style.omitsReason === true ? [] : [reason]), only: 'terminal' },
      list([...listOtherHeadlines(comparison), ...listUnequal(comparison)]),
      gap,
      table(buildRankingTable(comparison)),
      gap,
    ),
    detail(
      {
        kind: 'preformatted',
        lines: gates.flatMap((gate) => formatGate(gate, gate.reasons)),
        only: 'terminal',
      },
      { ...table(buildGateTable(comparison, 3)), only: 'markdown' },
    ),
    ...abridge(keep(gates.flatMap((gate) => formatGate(gate, limitLines(gate.reasons))))),
    show(gap, { kind: 'preformatted', lines: sides }, gap),
    rows.length <= maxBriefRows ? show(...changes) : detail(...changes),
    detail(list(notes), gap, list([basis, describeConfidence(comparison)])),
    ...abridge(
      show(list(limitLines(notes)), gap, list(['--verbose prints every cell and the method.'])),
    ),
  ];
  // Without gates, a comparison of valid results passes whatever it finds.
  const passEmoji = verdictStyles[chooseTone(comparison)].emoji;
  return { outcome: comparison, passEmoji, blocks, extraLines: Infinity };
}

/** In Markdown the significant differences come first, so that they are not cut off. */
function listChangeTables(comparison: Comparison): Element[] {
  const { significant = [], others = [] } = Object.groupBy(comparison.rows, ({ verdict }) =>
    verdict === 'better' || verdict === 'worse' ? 'significant' : 'others',
  );
  const tabulate = (rows: readonly ComparedMetric[]): Element =>
    table(buildChangeTable({ ...comparison, rows }));
  const whole = tabulate(comparison.rows);
  if (significant.length === 0 || others.length === 0) return [whole, gap];
  const text = `${others.length} without a significant difference`;
  return [
    { ...whole, only: 'terminal' },
    { ...tabulate(significant), only: 'markdown' },
    { kind: 'fold', text, elements: [tabulate(others)], only: 'markdown' },
    gap,
  ];
}

function formatGate(gate: GateOutcome, reasons: Lines): Lines {
  return [
    `gate  ${oneLine(nameGate(gate), 200)}  ${markGate(gate).text}`,
    ...reasons.map((each) => `        ${oneLine(each, 300)}`),
  ];
}

function limitLines(lines: Lines): Lines {
  if (lines.length <= maxBriefNotes) return lines;
  return [...lines.slice(0, maxBriefNotes - 1), `…and ${lines.length - maxBriefNotes + 1} more`];
}

function formatResult(result: Comparison['things'][number]): string {
  const runs = result.paths.length > 1 ? `, ${result.paths.length} runs` : '';
  return `${shorten(result.label, 120)}  (${result.valid}, ${formatStartTime(result.startedAt)}${runs})`;
}
