import { formatWorld } from '../core/cluster.ts';
import type { History } from '../core/history.ts';
import type { Run, RunStats } from '../core/run.ts';
import { formatShrinkCommand, listCaveats } from './caveats.ts';
import { describeExercised } from './exercised.ts';
import { getExplanation } from './explanation/explain.ts';
import { formatExplanation } from './explanation/text.ts';
import { count, duration, plural, rate } from './format.ts';
import { oneLine } from './markup/one-line.ts';
import { shorten } from './markup/visible.ts';
import { withNodeNames } from './node-names.ts';
import { explainMetricRows, formatErrors, formatInDoubt, formatOutcomes } from './outcomes.ts';
import { plantedBugNote } from './planted-bug.ts';
import { buildLatencyTable, buildFaultTable, buildThresholdTable } from './run-tables.ts';
import { formatTextTable } from './table.ts';
import { formatVerdictWord, paint } from './verdict-marks.ts';
import { listWarnings } from './warnings.ts';
import { wrapIndented } from './wrap.ts';

export interface SummaryOptions {
  /** Whether to use terminal colors. Default: false. */
  readonly color?: boolean;
  /** Limits an invalid run to its verdict and explanation. Default: false. */
  readonly brief?: boolean;
  /** Leaves out the first line, which has been printed already. Default: false. */
  readonly omitsVerdict?: boolean;
}

/** Formats the verdict and its reason. */
export function formatVerdictLine({ results }: Run, color: boolean): string {
  const isMissed = results.valid === 'valid' && results.thresholds.some(({ met }) => !met);
  const verdict = isMissed
    ? paint('! VALID, but a threshold was missed', color ? 'unsure' : 'none')
    : formatVerdictWord(results.valid, color);
  return `${verdict}  ${oneLine(results.reason, 1000)}`;
}

/** Formats a run for the terminal: the verdict first, and the command that reproduces it last. */
export function formatSummary(
  saved: Run,
  { color = false, brief = false, omitsVerdict = false }: SummaryOptions = {},
): string {
  const run = withNodeNames(saved);
  const { plan, results } = run;
  const { valid } = results;
  const isBrief = brief && valid === 'invalid';
  const showsTables = !isBrief && results.stats.durationMs > 0;
  const shrink = formatShrinkCommand(run);
  const about = `${shorten(plan.workload, 60)} on ${shorten(plan.system, 60)} (${formatWorld(plan.world)}, ${plural(plan.nodes, 'node')}, ${plural(plan.concurrency, 'client')})`;
  return [
    ...(omitsVerdict ? [] : [formatVerdictLine(run, color)]),
    ...bugNote(run),
    '',
    ...(valid === 'invalid' ? [] : formatExercised(run)),
    '',
    about,
    ...(isBrief ? [] : formatCounts(run)),
    ...(valid === 'invalid' ? ['', formatExplanation(getExplanation(run))] : []),
    '',
    ...listCaveats(run).map((caveat) => wrapIndented(caveat, 0, lineWidth)),
    '',
    ...formatWarnings(run),
    '',
    ...(showsTables ? formatMetrics(run) : []),
    '',
    formatTextTable(buildThresholdTable(results)),
    '',
    ...(shrink === null ? [] : [`To find out which faults are necessary: ${oneLine(shrink, 600)}`]),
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

function formatCounts({ results: { stats }, history }: Run): string[] {
  const total = stats.counts.ok + stats.counts.fail + stats.counts.info;
  const counts = `main phase: ${plural(total, 'operation')} in ${duration(stats.durationMs)}: ${formatOutcomes(stats)}; ${rate(stats.throughput)} ok`;
  return [
    ...(stats.durationMs > 0 ? [counts] : []),
    formatErrors(stats),
    ...unclearNote(stats, history),
    ...unissuedNote(stats),
    ...messagesNote(stats),
    ...sharesNote(stats),
    formatInDoubt(stats),
  ].filter((line) => line !== '');
}

function formatMetrics({ results }: Run): string[] {
  return [
    formatTextTable(buildLatencyTable(results.stats, 30)),
    explainMetricRows(results.stats),
    '',
    formatTextTable(buildFaultTable(results)),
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

/** An unclear outcome is often a mistake in the client, which only the error's text reveals. */
function unclearNote({ reasons }: RunStats, history: History): string[] {
  if (reasons?.unclear === undefined) return [];
  for (const event of history.events()) {
    if ('reason' in event && event.reason === 'unclear' && event.error !== undefined) {
      return [`first unclear outcome: ${oneLine(event.error, 200)}`];
    }
  }
  return [];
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
