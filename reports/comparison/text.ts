import { formatStartTime } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../../core/visible-text.ts';
import { formatTextTable } from '../table.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { listOtherHeadlines } from './headlines.ts';
import { describeConfidence, markGate } from './format.ts';
import { buildChangeTable, buildRankingTable } from './tables.ts';

export interface TextOptions {
  readonly color: boolean;
  /** Whether to print more than fits on one screen. */
  readonly verbose: boolean;
  /** Leaves out the comparison's reason, because the headline has it. Default: false. */
  readonly omitsReason?: boolean;
}

/** The number of rows, and of notes of one kind, that the short output shows. */
const maxBriefRows = 8;
const maxBriefNotes = 4;

/** Formats the answer for the terminal: the summary, the ranking and the gates. */
function formatConclusion(comparison: Comparison, options: TextOptions): string {
  const reason = options.omitsReason === true ? [] : [comparison.reason];
  return joinParagraphs([
    [...reason, ...listOtherHeadlines(comparison)].map((line) => oneLine(line, 500)),
    [formatTextTable(buildRankingTable(comparison), options)],
    comparison.gates.flatMap((gate) => [
      `gate  ${oneLine(gate.text, 100)}  ${markGate(gate).text}`,
      ...limitLines(gate.reasons, options).map((each) => `        ${oneLine(each, 300)}`),
    ]),
  ]);
}

/** Formats a comparison for the terminal: conclusion, table, warnings and method. */
export function formatComparison(comparison: Comparison, options: TextOptions): string {
  const { things, rows, warnings, basis } = comparison;
  const { verbose } = options;
  const fitsTable = verbose || rows.length <= maxBriefRows;
  const notes = limitLines(warnings, options);
  return joinParagraphs([
    [formatConclusion(comparison, options)],
    things.map((each, at) => `${at === 0 ? 'baseline' : 'against '}  ${formatResult(each)}`),
    fitsTable ? [formatTextTable(buildChangeTable(comparison), options)] : [],
    notes.map((each) => `note: ${oneLine(each, 500)}`),
    verbose
      ? [oneLine(basis, 1000), describeConfidence(comparison)]
      : ['--verbose prints every cell and the method.'],
  ]);
}

/** Shortens a list of notes, unless the output is verbose. */
function limitLines(lines: readonly string[], { verbose }: TextOptions): readonly string[] {
  if (verbose || lines.length <= maxBriefNotes) return lines;
  return [...lines.slice(0, maxBriefNotes - 1), `…and ${lines.length - maxBriefNotes + 1} more`];
}

/** Joins groups of lines with blank lines, and omits empty groups. */
export function joinParagraphs(paragraphs: readonly (readonly string[])[]): string {
  const texts = paragraphs.map((lines) => lines.join('\n'));
  return texts.filter((text) => text !== '').join('\n\n');
}

function formatResult(result: Comparison['things'][number]): string {
  const runs = result.paths.length > 1 ? `, ${result.paths.length} runs` : '';
  return `${shorten(result.label, 120)}  (${result.valid}, ${formatStartTime(result.startedAt)}${runs})`;
}
