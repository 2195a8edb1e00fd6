import type { Run, ThresholdResult } from '../core/run/run.ts';
import type { Outcome } from '../core/verdict/exit-codes.ts';
import { formatShrinkCommand, listCaveats } from './caveats.ts';
import { getExplanation } from './explanation/explain.ts';
import { listOtherFindings } from './findings.ts';
import { formatMeasured, formatMissedThreshold } from './format.ts';
import { withNodeNames } from './node-names.ts';
import {
  describeFaults,
  describeTest,
  listDetails,
  listDoubts,
  listOverview,
  listUntried,
} from './overview.ts';
import { plantedBugNote } from './planted-bug.ts';
import {
  buildFaultTable,
  buildLatencyTable,
  buildPeriodTable,
  buildThresholdTable,
  explainPeriods,
} from './run-tables.ts';
import { type Notice, listWarnings } from './warnings.ts';
import {
  type Block,
  type Document,
  abridge,
  allowOmission,
  detail,
  keep,
  spacing,
  weights,
} from './document/blocks.ts';
import { isRepeat } from './document/repeats.ts';
import {
  type NextStep,
  createAllowedRow,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from './document/rows.ts';
import { createNoteBlocks, createStepBlock } from './document/story.ts';
import { explainMetricRows } from './outcomes.ts';
import { formatReplayCommand } from './replay-command.ts';
import { formatDebugCommand } from './debug-command.ts';
import { needsTimeline } from '../diagnosis/focus.ts';
import { type Element, command, gap, list, path, row, table } from './document/elements.ts';
import { formatElements } from './document/verbose.ts';
import type { Explanation } from './explanation/explanation.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';

export interface RunDocumentOptions {
  /** What the headline says. Default: the verdict of the run. */
  readonly outcome?: Outcome;
  /** What the command has to add, such as the rate of a replay. */
  readonly additions?: readonly Block[];
  readonly next?: NextStep | undefined;
  /** False while the reports are being written. Default: true. */
  readonly hasReports?: boolean;
}

/** Creates the document of a run, which ends with the command that reproduces it. */
export function createRunDocument(
  saved: Run,
  { outcome, additions = [], next, hasReports = true }: RunDocumentOptions = {},
): Document {
  const run = withNodeNames(saved);
  const { plan, results } = run;
  const headline = outcome ?? results;
  const isInvalid = results.valid === 'invalid';
  const own = results.valid === 'valid' || isRepeat(results.reason, headline.reason);
  const said = `${headline.reason} ${results.reason}`;
  const explanation = isInvalid ? getExplanation(run) : null;
  const blocks = [
    spacing,
    detail(row('planted', plantedBugNote(run) ?? '')),
    createRow('seen', own ? '' : results.reason, weights.evidence),
    explanation === null ? keep([]) : createStepBlock(explanation, said),
    spacing,
    ...listCaveats(run).map((caveat) => createRow('note', caveat, weights.caveat, 3)),
    ...(explanation === null ? [] : createNoteBlocks(explanation, said)),
    ...listNoticeBlocks(run, explanation),
    ...additions,
    ...listScopeBlocks(run),
    ...listMetricBlocks(run),
    ...abridge(allowOmission(createRow('node data', run.dataPath ?? '', weights.detail, 1))),
    hasReports
      ? createLiteralRow('report', `${run.path}/report.html`)
      : createLiteralRow('saved', run.path),
    detail(
      path('timeline', needsTimeline(results) ? `${run.path}/timeline.log` : null),
      path('node data', locateNodeData(run)),
      command('replay', formatReplayCommand(run)),
      command('debug', formatDebugCommand(run)),
      command('shrink', formatShrinkCommand(run)),
      command('reproduce', run.command),
    ),
    createNextRow(next),
  ];
  return { outcome: headline, subject: `${plan.workload} on ${plan.system}`, blocks };
}

function locateNodeData({ dataPath, plan, results, facts }: Run): string | undefined {
  if (dataPath !== undefined) return dataPath;
  const isGone =
    worldTraits[plan.world].hasPods && results.valid === 'invalid' && !('kept' in facts);
  return isGone ? 'removed with the namespace; --keep leaves it there' : undefined;
}

/** Lists what was tested, and what was not. */
function listScopeBlocks(run: Run): Block[] {
  const { results, plan } = run;
  const isInvalid = results.valid === 'invalid';
  const bug = plantedBugNote(run) === null ? '' : `, with the planted bug ${plan.settings.bug}`;
  const faults = createRow('faults', describeFaults(results.faults), weights.context, 1);
  const excused = listOtherFindings(results).flatMap((finding) =>
    finding.status === 'excused' ? { count: finding.count ?? 1, excuse: finding.excuse } : [],
  );
  const overview = [...listOverview(run), ...listDetails(run)];
  return [
    detail(...overview.map(([label, text]) => row(label, text))),
    ...abridge(
      createRow('tested', `${describeTest(run)}, seed ${plan.seed}${bug}`, weights.caveat),
      ...(isInvalid ? [] : [allowOmission(faults), createAllowedRow(excused)]),
      createUntriedRow(listUntried(run), isInvalid ? 1 : 2),
    ),
  ];
}

/** Lists the findings besides that of the headline, and the warnings, except those that the explanation has. */
function listNoticeBlocks(run: Run, explanation: Explanation | null): Block[] {
  const { story = [], mainNotes = [] } = explanation ?? {};
  const isIn = (sentences: readonly string[], { summary }: Notice): boolean =>
    sentences.some((sentence) => sentence.endsWith(summary));
  const all = listWarnings(run);
  const untold = all.filter((notice) => notice.log.length > 0 || !isIn(story, notice));
  const notices = all.filter((notice) => notice.label !== 'Excused' && !isIn(mainNotes, notice));
  const groups = Map.groupBy(notices, ({ label }) => label.toLowerCase());
  const doubts = run.results.valid === 'invalid' ? [] : listDoubts(run);
  const rows = [...groups].map(([label, same]) => {
    const messages = same.map(({ summary, log }) =>
      log.length === 0 || summary.includes(log.at(-1) ?? '')
        ? summary
        : `${summary}: ${log.at(-1)}`,
    );
    return createListRow(label, messages, weights.advice);
  });
  return [
    detail(...untold.map(({ label, summary, log }) => row(label.toLowerCase(), summary, log))),
    ...abridge(...rows, createListRow('note', doubts, weights.advice)),
  ];
}

/** Shows the throughput and the latency without faults and under them. */
export function listPeriodElements({ plan, results: { stats } }: Run): Element[] {
  return [table(buildPeriodTable(stats), { wraps: false }), list([explainPeriods(stats, plan)])];
}

function listMetricBlocks(run: Run): Block[] {
  const { results } = run;
  const { stats, thresholds } = results;
  const periods = listPeriodElements(run);
  const operations: Element[] = [
    table(buildLatencyTable(stats, 30)),
    { kind: 'paragraph', text: explainMetricRows(stats) },
    gap,
    table(buildFaultTable(results)),
  ];
  const measured = stats.durationMs === 0 ? [] : operations;
  const whole = detail(
    gap,
    ...periods,
    gap,
    ...measured,
    gap,
    table(buildThresholdTable(results)),
    gap,
  );
  if (results.valid === 'invalid') return [whole];
  const missedFirst = thresholds.toSorted((one, other) => Number(one.met) - Number(other.met));
  return [
    whole,
    ...abridge(
      { ...spacing, weight: weights.advice },
      keep(formatElements(periods.slice(0, 1))),
      createRow('threshold', missedFirst.map(describeThreshold).join('; '), weights.evidence, 4),
      spacing,
    ),
  ];
}

function describeThreshold(threshold: ThresholdResult): string {
  const outcome = threshold.met ? 'met' : formatMissedThreshold(threshold);
  return `${threshold.text} (measured ${formatMeasured(threshold)}) was ${outcome}`;
}
