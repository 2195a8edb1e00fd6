import type { Run, ThresholdResult } from '../../core/run/run.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import { listCaveats } from '../caveats.ts';
import { getExplanation } from '../explanation/explain.ts';
import { listOtherFindings } from '../findings.ts';
import { formatMeasured, formatMissedThreshold } from '../format.ts';
import { withNodeNames } from '../node-names.ts';
import { describeFaults, describeTest, listDoubts, listUntried } from '../overview.ts';
import { plantedBugNote } from '../planted-bug.ts';
import { buildPeriodTable } from '../run-tables.ts';
import { formatTextTable } from '../table.ts';
import { listWarnings } from '../warnings.ts';
import { type Block, allowOmission, keep, layOut, spacing, weights } from './layout.ts';
import { isRepeat } from './repeats.ts';
import {
  type NextStep,
  createAllowedRow,
  createDetailRow,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from './rows.ts';
import { createNoteBlocks, createStepBlock } from './story.ts';

export interface BriefRunOptions {
  /** What the headline says. Default: the verdict of the run. */
  readonly outcome?: Outcome;
  /** What the command has to add, such as the rate of a replay. */
  readonly additions?: readonly Block[];
  readonly next?: NextStep | undefined;
}

/** Formats what follows the headline of a run. */
export function formatBriefRun(
  saved: Run,
  { outcome, additions = [], next }: BriefRunOptions = {},
): string {
  const run = withNodeNames(saved);
  const { results } = run;
  const headline = outcome ?? results;
  const isInvalid = results.valid === 'invalid';
  const own = results.valid === 'valid' || isRepeat(results.reason, headline.reason);
  const said = `${headline.reason} ${results.reason}`;
  const explanation = isInvalid ? getExplanation(run) : null;
  return layOut(headline, [
    spacing,
    createRow('seen', own ? '' : results.reason, weights.evidence),
    explanation === null ? keep([]) : createStepBlock(explanation, said),
    spacing,
    ...listCaveats(run).map((caveat) => createRow('note', caveat, weights.caveat, 3)),
    ...(explanation === null ? [] : createNoteBlocks(explanation, said)),
    ...listNoticeBlocks(run, explanation?.mainNotes ?? []),
    ...additions,
    ...listScopeBlocks(run),
    ...(isInvalid
      ? []
      : [{ ...spacing, weight: weights.advice }, ...listMetricBlocks(run), spacing]),
    createDetailRow('node data', run.dataPath ?? ''),
    createLiteralRow('report', `${run.path}/report.html`),
    createNextRow(next),
  ]);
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
  return [
    createRow('tested', `${describeTest(run)}, seed ${plan.seed}${bug}`, weights.caveat),
    ...(isInvalid ? [] : [allowOmission(faults), createAllowedRow(excused)]),
    createUntriedRow(listUntried(run), isInvalid ? 1 : 2),
  ];
}

/** Lists the findings besides that of the headline, and the warnings, except those that a note has. */
function listNoticeBlocks(run: Run, notes: readonly string[]): Block[] {
  const notices = listWarnings(run).filter(
    ({ label, summary }) => label !== 'Excused' && !notes.some((note) => note.endsWith(summary)),
  );
  const groups = Map.groupBy(notices, ({ label }) => label.toLowerCase());
  const doubts = run.results.valid === 'invalid' ? [] : listDoubts(run);
  return [
    ...[...groups].map(([label, same]) => {
      const messages = same.map(({ summary, log }) =>
        log.length === 0 || summary.includes(log.at(-1) ?? '')
          ? summary
          : `${summary}: ${log.at(-1)}`,
      );
      return createListRow(label, messages, weights.advice);
    }),
    createListRow('note', doubts, weights.advice),
  ];
}

function listMetricBlocks({ results: { stats, thresholds } }: Run): Block[] {
  const table = formatTextTable(buildPeriodTable(stats), { wraps: false });
  const missedFirst = thresholds.toSorted((one, other) => Number(one.met) - Number(other.met));
  return [
    keep(table === '' ? [] : table.split('\n')),
    createRow('threshold', missedFirst.map(describeThreshold).join('; '), weights.evidence, 4),
  ];
}

function describeThreshold(threshold: ThresholdResult): string {
  const outcome = threshold.met ? 'met' : formatMissedThreshold(threshold);
  return `${threshold.text} (measured ${formatMeasured(threshold)}) was ${outcome}`;
}
