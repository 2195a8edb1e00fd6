import { formatWorld } from '../core/cluster.ts';
import type { Reporter } from '../core/reporter.ts';
import type { Run } from '../core/run.ts';
import { describeExercised } from './exercised.ts';
import { getExplanation } from './explanation/explain.ts';
import { formatExplanationMarkdown } from './explanation/text.ts';
import {
  count,
  duration,
  formatFaultEffects,
  formatMeasured,
  formatMissedThreshold,
  plural,
  rate,
} from './format.ts';
import { cell, fenced, table } from './markup/markdown-text.ts';
import {
  explainMetricRows,
  formatErrors,
  buildMetricRows,
  formatInDoubt,
  outcomeTitles,
  formatOutcomes,
} from './outcomes.ts';
import { plantedBugNote } from './planted-bug.ts';
import { listWarnings } from './warnings.ts';

/** Renders `summary.md`, for CI job summaries and pull request comments. */
export const markdown: Reporter = {
  name: 'markdown',
  summary: 'summary.md: a short summary for CI job summaries and pull request comments',
  render: (run) => [{ path: 'summary.md', content: markdownText(run) }],
};

const signs = { valid: '✅ valid', invalid: '❌ invalid', unknown: '❔ unknown' } as const;

function markdownText(run: Run): string {
  const { plan, results } = run;
  const { stats } = results;
  const { ok, fail, info } = stats.counts;
  return [
    `## ${signs[results.valid]}: ${cell(plan.workload)} on ${cell(plan.system)}`,
    cell(results.reason, 2000),
    bugNote(run),
    describeExercised(run)
      .map(([label, text]) => `- **${label}:** ${cell(text, 2000)}`)
      .join('\n'),
    ...formatExplanationMarkdown(getExplanation(run)),
    `${formatWorld(plan.world)}, ${plural(plan.nodes, 'node')}, ${plural(ok + fail + info, 'operation')} in ${duration(stats.durationMs)}: ${formatOutcomes(stats)}; ${rate(stats.throughput)}.`,
    ...listWarnings(run).flatMap(({ summary, log }) => [
      `**Warning:** ${cell(summary, 400)}`,
      log.length === 0 ? '' : fenced(log.join('\n')),
    ]),
    formatErrors(stats),
    formatInDoubt(stats),
    table(
      ['operation', ...outcomeTitles, 'p50', 'p90', 'p99', 'max'],
      buildMetricRows(stats, 50).map(({ name, outcomes, latencyMs }) => [
        name,
        ...outcomes,
        ...[latencyMs.p50, latencyMs.p90, latencyMs.p99, latencyMs.max].map(duration),
      ]),
    ),
    explainMetricRows(stats),
    table(
      ['fault', 'injected', 'failed', 'had effect', 'what changed'],
      results.faults.map((each) => [
        each.fault,
        count(each.injected),
        count(each.failed),
        count(each.bit),
        formatFaultEffects(each, 200),
      ]),
    ),
    table(
      ['threshold', 'measured', 'outcome'],
      results.thresholds.map((each) => [
        each.text,
        formatMeasured(each),
        each.met ? 'met' : `**${cell(formatMissedThreshold(each))}**`,
      ]),
      new Set([2]),
    ),
    fenced(run.command),
  ]
    .filter((part) => part !== '')
    .join('\n\n')
    .concat('\n');
}

function bugNote(run: Run): string {
  const note = plantedBugNote(run);
  return note === null ? '' : `**A bug is planted:** ${cell(note)}`;
}
