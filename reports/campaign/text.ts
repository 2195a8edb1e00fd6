import { labelCoveragePoint } from '../../core/protocol/display-labels.ts';
import { count, duration, formatRoughDuration, joinWithAnd, plural, rate } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../../core/visible-text.ts';
import { type OverviewRow, describeFaults } from '../overview.ts';
import { formatTextTable } from '../table.ts';
import { formatHeadline } from '../headline.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { explainTerms } from '../terms.ts';
import { formatRow } from '../wrap.ts';
import type {
  CampaignSummary,
  CoverageSummary,
  Example,
  FindingGroup,
  Group,
} from '../../core/run/campaign-summary.ts';
import {
  buildCombinationTable,
  buildCampaignFaultTable,
  formatSeedRange,
  labelGroup,
  listOtherGroups,
} from './tables.ts';
import { type BugSummary, isFailing } from '../../core/run/bug-summary.ts';
import {
  describeCount,
  findRememberCommand,
  formatBugLines,
  labelBug,
  statusLabels,
} from './bugs.ts';
import { coverProfileFile, formatCodeCoverage, formatHints } from './code-coverage.ts';
import { formatStorageCalls } from './storage-calls.ts';
import { describeUntried } from './untried.ts';
import { listRecoveryRows } from './recovery.ts';

/** The HTML page has more. */
const maxVerboseExamples = 3;
const maxBriefPoints = 4;
const maxExcusedKinds = 12;

/**
 * Formats a campaign summary for the terminal: the verdict first, the report path and command last.
 * The brief form has every bug, with one example.
 */
export function formatCampaign(
  summary: CampaignSummary,
  { color = false, brief = false, omitsVerdict = false } = {},
): string {
  const { valid, bugs, unknowns, combinations } = summary;
  const maxExamples = brief ? 1 : maxVerboseExamples;
  const { excused = [], listed = [] } = Object.groupBy(listOtherGroups(summary), ({ status }) =>
    brief && status === 'excused' ? 'excused' : 'listed',
  );
  const rows: OverviewRow[] = [
    ['tested', describeScope(summary)],
    ['ran', formatTotals(summary)],
    ['faults', brief ? describeFaults(summary.faults) : ''],
    ['not tried', oneLine(describeUntried(summary.obligations ?? []).join('; '), 1500)],
    ...listRecoveryRows(summary),
    ...listExcuses(excused),
    ...formatStorageCalls(summary).map((line): OverviewRow => ['storage', line]),
    ...listCoverageGaps(summary, brief),
  ];
  const failing = combinations.filter(({ done, outcomes }) => outcomes.valid < done);
  const worthListing = combinations.length > 1 && valid !== 'valid' ? failing : [];
  const sections = [
    omitsVerdict ? '' : formatHeadline(summary, color),
    formatBugs(bugs, brief),
    groupList('inconclusive', unknowns, maxExamples, summary),
    groupList('other findings', listed, 1, summary),
    [
      ...rows.filter(([, text]) => text !== '').map(formatRow),
      ...formatCode(summary),
      ...summary.problems.slice(0, 20).map((problem) => `note       ${oneLine(problem, 500)}`),
    ].join('\n'),
    formatTextTable(
      { ...buildCombinationTable(summary), ...(brief && { rows: worthListing }) },
      { wraps: !brief },
    ),
    brief ? '' : formatTextTable(buildCampaignFaultTable(summary)),
  ];
  const footer = [
    ...(valid === 'valid' ? [] : explainTerms([...sections, summary.command].join())),
    `report     ${oneLine(summary.path, 500)}/summary.html`,
    ...(summary.endedEarly === null
      ? []
      : [`resume     dtest campaign --resume ${oneLine(shellQuote(summary.path), 2000)}`]),
    `reproduce  ${oneLine(summary.command, 2000)}`,
  ].join('\n');
  return [...sections, footer].filter((section) => section !== '').join('\n\n');
}

/**
 * A reader can object to an excuse only if the summary says what it has excused, so each kind of finding
 * gets a row. They need no action, so the row has only the most common excuse, and the report has the rest.
 */
function listExcuses(groups: readonly FindingGroup[]): OverviewRow[] {
  const kinds = [...Map.groupBy(groups, ({ kind }) => kind)]
    .map(([kind, same]) => ({ kind, same, total: sumCounts(same) }))
    .sort((one, other) => other.total - one.total);
  const rows = kinds.slice(0, maxExcusedKinds).map(({ kind, same, total }): OverviewRow => {
    const [{ excuse } = {}] = same.toSorted((one, other) => other.count - one.count);
    const reason = same.length > 1 ? 'most often because' : 'because';
    const because = excuse === undefined ? '' : `, ${reason} ${oneLine(excuse, 200)}`;
    return ['excused', `${oneLine(kind, 200)} (${plural(total, 'finding')})${because}`];
  });
  const others = kinds.length - rows.length;
  if (others === 0) return rows;
  return [
    ...rows,
    ['excused', `${plural(others, 'other kind')}, which --verbose and the report list`],
  ];
}

function sumCounts(groups: readonly FindingGroup[]): number {
  return groups.reduce((sum, group) => sum + group.count, 0);
}

function describeScope(summary: CampaignSummary): string {
  const { combinations } = summary;
  const list = (key: 'workload' | 'system'): string =>
    shorten(joinWithAnd([...new Set(combinations.map((each) => each[key]))]), 300);
  return `${list('workload')} on ${list('system')} (${plural(combinations.length, 'combination')}, ${shorten(formatSeedRange(summary), 100)})`;
}

/** Formats the number of runs, their speed and their totals. */
export function formatTotals({
  done,
  total,
  elapsedMs,
  seedsPerSecond,
  workers,
  virtualMs,
  operations,
}: CampaignSummary): string {
  const runs = done === total ? plural(done, 'run') : `${count(done)} of ${plural(total, 'run')}`;
  const all = operations.ok + operations.fail + operations.info;
  const virtual = virtualMs === 0 ? '' : ` in ${formatRoughDuration(virtualMs)} of virtual time`;
  return `${runs} in ${duration(elapsedMs)} with ${plural(workers, 'worker')} (${rate(seedsPerSecond)}); ${plural(all, 'operation')}${virtual}`;
}

/** The brief form leaves out the long command of a saved run, and the details of a bug that needs no action. */
function formatBugs(bugs: readonly BugSummary[], brief: boolean): string {
  const isMixed = bugs.some(({ status }) => status !== 'new');
  const entries = bugs.flatMap((bug, at) => {
    const status = isMixed ? `${statusLabels[bug.status]}: ` : '';
    const hidden = [
      ...(typeof bug.example?.path === 'string' ? ['reproduce'] : []),
      ...(isFailing(bug) ? [] : ['seen', 'also', 'needs']),
    ];
    const lines = formatBugLines(bug, brief ? hidden : []);
    return [
      `${String(at + 1).padStart(3)}. ${status}${oneLine(labelBug(bug, bugs), 300)}: ${describeCount(bug)}`,
      ...lines.map((line) => `     ${line}`),
    ];
  });
  return entries.join('\n');
}

function groupList(
  title: string,
  groups: readonly Group[],
  maxExamples: number,
  summary: Pick<CampaignSummary, 'doubts'> = {},
): string {
  if (groups.length === 0) return '';
  const entries = groups.flatMap((group, at) => {
    const command =
      group.outcome === 'unknown' ? findRememberCommand(summary, group.kind) : undefined;
    const remember = command === undefined ? [] : [`       remember   ${oneLine(command, 2000)}`];
    return [groupText(group, at, maxExamples), ...remember];
  });
  return [title, ...entries].join('\n');
}

function groupText(group: Group, at: number, maxExamples: number): string {
  const { count: runs, examples } = group;
  const lines = selectExamples(examples, maxExamples).flatMap((example) => [
    `     seed ${example.seed}, ${plural(example.operations, 'operation')}: ${oneLine(example.reason, 601)}`,
    `       reproduce  ${oneLine(example.command, 2000)}`,
    ...(example.path === null ? [] : [`       saved      ${oneLine(example.path, 500)}`]),
  ]);
  return [
    `${String(at + 1).padStart(3)}. ${oneLine(labelGroup(group), 300)}: ${plural(runs, 'run')}`,
    ...lines,
  ].join('\n');
}

/** Selects the smallest examples, including a saved one if there is any. */
function selectExamples(examples: readonly Example[], maxExamples: number): readonly Example[] {
  const smallest = examples.slice(0, maxExamples);
  const saved = examples.find(({ path }) => path !== null);
  if (saved === undefined || smallest.some(({ path }) => path !== null)) return smallest;
  return [...smallest.slice(0, -1), saved];
}

function formatCode(summary: CampaignSummary): string[] {
  const { codeCoverage = [], path } = summary;
  const hints = formatHints(summary).map((line) => `noticed    ${oneLine(line, 500)}`);
  if (codeCoverage.length === 0) return hints;
  return [
    ...hints,
    ...codeCoverage.map((each) => `covered    ${oneLine(formatCodeCoverage(each), 500)}`),
    `           go tool cover -html ${oneLine(shellQuote(`${path}/${coverProfileFile}`), 2000)}`,
  ];
}

/** A coverage point is rare if a smaller percentage of runs reached it. */
const rarePercent = 2;

/** Lists the coverage points that no run reached, and unless it is brief those that few did. */
function listCoverageGaps(
  { landmarks = [], combinations }: CampaignSummary,
  brief: boolean,
): OverviewRow[] {
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const describe = ({ system, landmark, runs }: CoverageSummary): string =>
    (hasOneSystem ? '' : `${shorten(system, 30)}: `) +
    shorten(labelCoveragePoint(landmark), 80) +
    (runs === 0 ? '' : ` (${plural(runs, 'run')})`);
  const missed = landmarks.filter(({ runs, of }) => runs === 0 && of > 0).map(describe);
  const rare = landmarks.filter(({ runs, of }) => runs > 0 && 100 * runs < rarePercent * of);
  const more = brief ? missed.splice(maxBriefPoints).length : 0;
  return [
    ['unreached', missed.join(', ') + (more > 0 ? `, and ${plural(more, 'more state')}` : '')],
    ['rare', brief ? '' : rare.map(describe).join(', ')],
  ];
}
