import type { Run } from '../core/run/run.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { formatShrinkCommand, listCaveats } from './caveats.ts';
import { getExplanation } from './explanation/explain.ts';
import { formatExplanation } from './explanation/text.ts';
import { oneLine } from './markup/one-line.ts';
import { withNodeNames } from './node-names.ts';
import { explainMetricRows } from './outcomes.ts';
import { listDetails, listOverview } from './overview.ts';
import { plantedBugNote } from './planted-bug.ts';
import {
  buildLatencyTable,
  buildFaultTable,
  buildPeriodTable,
  buildThresholdTable,
  explainPeriods,
} from './run-tables.ts';
import { formatTextTable } from './table.ts';
import { formatHeadline } from './headline.ts';
import { listWarnings } from './warnings.ts';
import { formatRow, labelWidth, lineWidth, wrapIndented } from './wrap.ts';
import { formatReplayCommand } from './replay-command.ts';
import { formatDebugCommand } from './debug-command.ts';
import { needsTimeline } from '../diagnosis/focus.ts';

export interface SummaryOptions {
  /** Whether to use terminal colors. Default: false. */
  readonly color?: boolean;
  /** Leaves out the headline. Default: false. */
  readonly omitsVerdict?: boolean;
}

/** Formats all of a run for the terminal: the verdict first, and the command that reproduces it last. */
export function formatSummary(
  saved: Run,
  { color = false, omitsVerdict = false }: SummaryOptions = {},
): string {
  const run = withNodeNames(saved);
  const { results } = run;
  const replay = formatReplayCommand(run);
  const debug = formatDebugCommand(run);
  const shrink = formatShrinkCommand(run);
  return [
    ...(omitsVerdict ? [] : [formatHeadline(results, color)]),
    ...bugNote(run),
    '',
    results.valid === 'invalid' ? formatExplanation(getExplanation(run)) : '',
    '',
    ...listCaveats(run).map((caveat) => wrapIndented(caveat, 0, lineWidth)),
    '',
    ...[...listOverview(run), ...listDetails(run)].map(formatRow),
    ...formatWarnings(run),
    '',
    ...formatPeriods(run),
    '',
    ...(results.stats.durationMs === 0 ? [] : formatMetrics(run)),
    '',
    formatTextTable(buildThresholdTable(results)),
    '',
    `report     ${oneLine(run.path, 500)}/report.html`,
    ...(needsTimeline(results) ? [`timeline   ${oneLine(run.path, 500)}/timeline.log`] : []),
    ...formatNodeData(run),
    ...(replay === null ? [] : [`replay     ${oneLine(replay, 600)}`]),
    ...(debug === null ? [] : [`debug      ${oneLine(debug, 600)}`]),
    ...(shrink === null ? [] : [`shrink     ${oneLine(shrink, 600)}`]),
    `reproduce  ${oneLine(run.command, 2000)}`,
  ]
    .filter((line, at, all) => line !== '' || all[at - 1] !== '')
    .join('\n');
}

/** Formats the throughput and the latency without faults and under them. */
export function formatPeriods({ plan, results: { stats } }: Run): string[] {
  return [formatTextTable(buildPeriodTable(stats), { wraps: false }), explainPeriods(stats, plan)];
}

function formatMetrics({ results }: Run): string[] {
  return [
    formatTextTable(buildLatencyTable(results.stats, 30)),
    wrapIndented(explainMetricRows(results.stats), 0, lineWidth),
    '',
    formatTextTable(buildFaultTable(results)),
  ];
}

function formatNodeData({ dataPath, plan, results, facts }: Run): string[] {
  if (dataPath !== undefined) return [`node data  ${oneLine(dataPath, 500)}`];
  const isGone =
    worldTraits[plan.world].hasPods && results.valid === 'invalid' && !('kept' in facts);
  return isGone ? ['node data  removed with the namespace; --keep leaves it there'] : [];
}

function formatWarnings(run: Run): string[] {
  const story = getExplanation(run)?.story ?? [];
  // The explanation already names the other violations.
  const untold = listWarnings(run).filter(
    ({ summary, log }) => log.length > 0 || !story.some((sentence) => sentence.endsWith(summary)),
  );
  return untold.flatMap(({ label, summary, log }) => [
    formatRow([label.toLowerCase(), oneLine(summary, 800)]),
    ...log.map((line) => `${' '.repeat(labelWidth)}| ${oneLine(line, 400)}`),
  ]);
}

/** With a planted bug, the verdict is not about the real system. */
function bugNote(run: Run): string[] {
  const note = plantedBugNote(run);
  return note === null ? [] : [`a bug is planted: ${oneLine(note, 300)}`];
}
