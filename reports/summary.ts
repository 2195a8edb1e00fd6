import { formatWorld } from '../core/cluster.ts';
import type { Run, RunStats } from '../core/run.ts';
import { listCaveats } from './caveats.ts';
import { describeExercised } from './exercised.ts';
import { getExplanation } from './explanation/explain.ts';
import { formatExplanation } from './explanation/text.ts';
import {
  count,
  duration,
  formatFaultEffects,
  formatMeasured,
  formatMissedThreshold,
  plural,
  rate,
} from './format.ts';
import { clip, shorten, revealHiddenCharacters } from './markup/visible.ts';
import { withNodeNames } from './node-names.ts';
import {
  explainMetricRows,
  formatErrors,
  buildMetricRows,
  formatInDoubt,
  outcomeTitles,
  formatOutcomes,
} from './outcomes.ts';
import { plantedBugNote } from './planted-bug.ts';
import { type Column, textTable } from './text-table.ts';
import { listWarnings } from './warnings.ts';
import { wrapIndented } from './wrap.ts';

export interface SummaryOptions {
  /** Whether to use terminal colours. Default: false. */
  readonly color?: boolean;
  /** Limits an invalid run to its verdict and explanation. Default: false. */
  readonly brief?: boolean;
}

const signs = { valid: '✓', invalid: '✗', unknown: '?' } as const;
const codes = { valid: 32, invalid: 31, unknown: 33 } as const;

/** Formats a verdict as `✓ VALID`. */
export function formatVerdictWord(valid: keyof typeof signs, color: boolean): string {
  const word = `${signs[valid]} ${valid.toUpperCase()}`;
  return color ? `\u{1b}[1;${String(codes[valid])}m${word}\u{1b}[0m` : word;
}

/** Formats a run for the terminal: the verdict first, and the command that reproduces it last. */
export function formatSummary(
  saved: Run,
  { color = false, brief = false }: SummaryOptions = {},
): string {
  const run = withNodeNames(saved);
  const { plan, results } = run;
  const { valid } = results;
  const isBrief = brief && valid === 'invalid';
  const showsTables = !isBrief && results.stats.durationMs > 0;
  const isMissed = valid === 'valid' && results.thresholds.some(({ met }) => !met);
  const verdict = isMissed
    ? '! VALID, but a threshold was missed'
    : formatVerdictWord(valid, false);
  const code = isMissed ? codes.unknown : codes[valid];
  const about = `${shorten(plan.workload, 60)} on ${shorten(plan.system, 60)} (${formatWorld(plan.world)}, ${plural(plan.nodes, 'node')}, ${plural(plan.concurrency, 'client')})`;
  return [
    `${color ? `\u{1b}[1;${String(code)}m${verdict}\u{1b}[0m` : verdict}  ${oneLine(results.reason, 1000)}`,
    ...bugNote(run),
    '',
    ...(valid === 'invalid' ? [] : formatExercised(run)),
    '',
    about,
    ...(isBrief ? [] : formatCounts(results.stats)),
    ...(valid === 'invalid' ? ['', formatExplanation(getExplanation(run))] : []),
    '',
    ...listCaveats(run).map((caveat) => wrapIndented(caveat, 0, lineWidth)),
    '',
    ...formatWarnings(run),
    '',
    ...(showsTables ? [latencyTable(run), explainMetricRows(results.stats)] : []),
    ...(showsTables && results.faults.length > 0 ? ['', faultTable(run)] : []),
    ...(results.thresholds.length > 0 ? ['', thresholdTable(run)] : []),
    '',
    `report     ${oneLine(run.path, 500)}/report.html`,
    ...formatNodeData(run),
    `reproduce  ${oneLine(run.command, 2000)}`,
  ]
    .filter((line, at, all) => line !== '' || all[at - 1] !== '')
    .join('\n');
}

const labelWidth = 11;
const lineWidth = 100;

function formatCounts(stats: RunStats): string[] {
  const total = stats.counts.ok + stats.counts.fail + stats.counts.info;
  const counts = `main phase: ${plural(total, 'operation')} in ${duration(stats.durationMs)}: ${formatOutcomes(stats)}; ${rate(stats.throughput)} ok`;
  return [
    ...(stats.durationMs > 0 ? [counts] : []),
    ...errorsNote(stats),
    ...unissuedNote(stats),
    ...messagesNote(stats),
    ...sharesNote(stats),
    ...[formatInDoubt(stats)].filter((note) => note !== ''),
  ];
}

function formatExercised(run: Run): string[] {
  return describeExercised(run).map(
    ([label, text]) => `${label.padEnd(labelWidth)}${wrapIndented(text, labelWidth, lineWidth)}`,
  );
}

function formatNodeData({ dataPath, plan, results, facts }: Run): string[] {
  if (dataPath !== undefined) return [`node data  ${oneLine(dataPath, 500)}`];
  const isGone = plan.world === 'kubernetes' && results.valid === 'invalid' && !('kept' in facts);
  return isGone ? ['node data  removed with the namespace; --keep leaves it there'] : [];
}

function formatWarnings(run: Run): string[] {
  return listWarnings(run).flatMap(({ summary, log }) => [
    `${'warning'.padEnd(labelWidth)}${wrapIndented(oneLine(summary, 400), labelWidth, lineWidth)}`,
    ...log.map((line) => `${' '.repeat(labelWidth)}| ${oneLine(line, 400)}`),
  ]);
}

/** With a planted bug, the verdict is not about the real system. */
function bugNote(run: Run): string[] {
  const note = plantedBugNote(run);
  return note === null ? [] : [`a bug is planted: ${oneLine(note, 300)}`];
}

function errorsNote(stats: RunStats): string[] {
  const errors = formatErrors(stats);
  return errors === '' ? [] : [errors];
}

function messagesNote({ messages, counts }: RunStats): string[] {
  if (messages === undefined) return [];
  const each = (messages / Math.max(1, counts.ok)).toPrecision(3);
  return [`${count(messages)} messages between the nodes, ${each} per successful operation`];
}

function sharesNote({ shares = {} }: RunStats): string[] {
  const all = Object.values(shares).reduce((sum, own) => sum + own, 0);
  if (all === 0) return [];
  const each = Object.entries(shares).map(
    ([node, own]) => `${shorten(node, 60)} ${((100 * own) / all).toFixed(1)} %`,
  );
  return [`load by node: ${each.join(', ')}`];
}

/** Warns that an open loop could not send on schedule, which distorts the latencies. */
function unissuedNote({ unissued }: RunStats): string[] {
  if (unissued === 0) return [];
  return [
    `${count(unissued)} more were due but never sent: every client was busy, so the delay is worse than shown`,
  ];
}

function latencyTable({ results }: Run): string {
  const columns: Column[] = [
    { title: 'operation' },
    ...[...outcomeTitles, 'p50', 'p90', 'p99', 'max'].map((title) => ({ title, right: true })),
  ];
  const rows = buildMetricRows(results.stats, 30).map(({ name, outcomes, latencyMs }) => [
    shorten(name, 30),
    ...outcomes,
    ...[latencyMs.p50, latencyMs.p90, latencyMs.p99, latencyMs.max].map(duration),
  ]);
  return textTable(columns, rows);
}

function faultTable({ results }: Run): string {
  const columns: Column[] = [
    { title: 'fault' },
    { title: 'injected', right: true },
    { title: 'had effect', right: true },
    { title: 'what changed' },
  ];
  const rows = results.faults.map((each) => [
    shorten(each.fault, 30),
    `${count(each.injected)}${each.failed > 0 ? ` (${count(each.failed)} failed)` : ''}`,
    count(each.bit),
    oneLine(formatFaultEffects(each, 200), 200),
  ]);
  return textTable(columns, rows);
}

function thresholdTable({ results }: Run): string {
  const columns: Column[] = [
    { title: 'threshold' },
    { title: 'measured', right: true },
    { title: 'outcome' },
  ];
  const rows = results.thresholds.map((each) => [
    shorten(each.text, 60),
    formatMeasured(each),
    each.met ? '✓ met' : `✗ ${oneLine(formatMissedThreshold(each), 220)}`,
  ]);
  return textTable(columns, rows);
}

function oneLine(text: string, limit: number): string {
  return revealHiddenCharacters(clip(text, limit)).replace(/\s+/gu, ' ').trim();
}
