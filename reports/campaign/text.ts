import { labelCoveragePoint } from '../../core/protocol/display-labels.ts';
import { count, duration, formatRoughDuration, joinWithAnd, plural, rate } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../../core/visible-text.ts';
import type { OverviewRow } from '../overview.ts';
import { formatTextTable } from '../table.ts';
import { formatHeadline } from '../headline.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { formatRow } from '../wrap.ts';
import type {
  CampaignSummary,
  CoverageSummary,
  Example,
  Group,
} from '../../core/run/campaign-summary.ts';
import {
  buildCombinationTable,
  buildCampaignFaultTable,
  formatSeedRange,
  labelGroup,
  listOtherGroups,
} from './tables.ts';
import type { BugSummary } from '../../core/run/bug-summary.ts';
import {
  describeCount,
  findRememberCommand,
  formatBugLines,
  labelBug,
  statusLabels,
} from './bugs.ts';
import { coverProfileFile, formatCodeCoverage, formatHints } from './code-coverage.ts';
import { formatStorageCalls } from './storage-calls.ts';
import { listCampaignUntried } from './untried.ts';
import { describeLongestRecovery } from './recovery.ts';

/** The HTML page has more. */
const maxExamples = 3;

/** Formats all of a campaign for the terminal: the verdict first, the report's path and the command last. */
export function formatCampaign(
  summary: CampaignSummary,
  { color = false, omitsVerdict = false } = {},
): string {
  const { bugs, unknowns } = summary;
  const rows: OverviewRow[] = [
    ['tested', describeScope(summary)],
    ['ran', formatTotals(summary)],
    ['not tried', oneLine(listCampaignUntried(summary).join('; '), 3000)],
    ['recovered', describeLongestRecovery(summary)],
    ...formatStorageCalls(summary).map((line): OverviewRow => ['storage', line]),
    ['unreached', listUnreached(summary).join(', ')],
    [
      'rare',
      listPoints(summary, ({ runs, of }) => runs > 0 && 100 * runs < rarePercent * of).join(', '),
    ],
  ];
  const sections = [
    omitsVerdict ? '' : formatHeadline(summary, color),
    formatBugs(bugs),
    groupList('inconclusive', unknowns, maxExamples, summary),
    groupList('other findings', listOtherGroups(summary), 1, summary),
    [
      ...rows.filter(([, text]) => text !== '').map(formatRow),
      ...formatCode(summary),
      ...summary.problems.slice(0, 20).map((problem) => `note       ${oneLine(problem, 500)}`),
    ].join('\n'),
    formatTextTable(buildCombinationTable(summary)),
    formatTextTable(buildCampaignFaultTable(summary)),
  ];
  const footer = [
    `report     ${oneLine(summary.path, 500)}/summary.html`,
    ...(summary.endedEarly === null
      ? []
      : [`resume     dtest campaign --resume ${oneLine(shellQuote(summary.path), 2000)}`]),
    `reproduce  ${oneLine(summary.command, 2000)}`,
  ].join('\n');
  return [...sections, footer].filter((section) => section !== '').join('\n\n');
}

function describeScope(summary: CampaignSummary): string {
  return `${describeSubjects(summary)} (${plural(summary.combinations.length, 'combination')}, ${shorten(formatSeedRange(summary), 100)})`;
}

/** Names the workloads and the systems of a campaign. */
export function describeSubjects({ combinations }: CampaignSummary): string {
  const list = (key: 'workload' | 'system'): string =>
    shorten(joinWithAnd([...new Set(combinations.map((each) => each[key]))]), 300);
  return `${list('workload')} on ${list('system')}`;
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

function formatBugs(bugs: readonly BugSummary[]): string {
  const isMixed = bugs.some(({ status }) => status !== 'new');
  const entries = bugs.flatMap((bug, at) => {
    const status = isMixed ? `${statusLabels[bug.status]}: ` : '';
    const lines = formatBugLines(bug);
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
  limit: number,
  summary: Pick<CampaignSummary, 'doubts'> = {},
): string {
  if (groups.length === 0) return '';
  const entries = groups.flatMap((group, at) => {
    const command =
      group.outcome === 'unknown' ? findRememberCommand(summary, group.kind) : undefined;
    const remember = command === undefined ? [] : [`       remember   ${oneLine(command, 2000)}`];
    return [groupText(group, at, limit), ...remember];
  });
  return [title, ...entries].join('\n');
}

function groupText(group: Group, at: number, limit: number): string {
  const { count: runs, examples } = group;
  const lines = selectExamples(examples, limit).flatMap((example) => [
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
function selectExamples(examples: readonly Example[], limit: number): readonly Example[] {
  const smallest = examples.slice(0, limit);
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

/** Lists the coverage points that no run has reached. */
export function listUnreached(summary: CampaignSummary): string[] {
  return listPoints(summary, ({ runs, of }) => runs === 0 && of > 0);
}

function listPoints(
  { landmarks = [], combinations }: CampaignSummary,
  select: (point: CoverageSummary) => boolean,
): string[] {
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const describe = ({ system, landmark, runs }: CoverageSummary): string =>
    (hasOneSystem ? '' : `${shorten(system, 30)}: `) +
    shorten(labelCoveragePoint(landmark), 80) +
    (runs === 0 ? '' : ` (${plural(runs, 'run')})`);
  return landmarks.filter(select).map(describe);
}
