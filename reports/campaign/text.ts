import { labelCoveragePoint, labelFailureKind } from '../../core/display-labels.ts';
import { count, digits, duration, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../markup/visible.ts';
import { formatTextTable } from '../table.ts';
import { formatVerdictWord } from '../verdict-marks.ts';
import type { CampaignSummary, CoverageSummary, Example, Group } from './campaign-summary.ts';
import { buildCombinationTable, buildCampaignFaultTable } from './tables.ts';
import { coverProfileFile, formatCodeCoverage } from './code-coverage.ts';

/** Limits for terminal output. The HTML page shows more. */
const maxGroups = 10;
const maxExamples = 3;

/**
 * Formats a campaign summary for the terminal: the verdict first, the report path and command last.
 */
export function formatCampaign(
  summary: CampaignSummary,
  { color = false }: { readonly color?: boolean } = {},
): string {
  const { valid, failures, unknowns } = summary;
  const sections = [
    `${formatVerdictWord(valid, color)}  ${oneLine(summary.reason, 1000)}`,
    formatTotals(summary),
    formatTextTable(buildCombinationTable(summary)),
    groupList('failures', failures),
    groupList('inconclusive', unknowns),
    formatTextTable(buildCampaignFaultTable(summary)),
    formatCoverage(summary),
    formatCode(summary),
    summary.problems
      .slice(0, 20)
      .map((problem) => `note       ${oneLine(problem, 500)}`)
      .join('\n'),
    [
      `report     ${oneLine(summary.path, 500)}/summary.html`,
      ...(summary.endedEarly === null
        ? []
        : [`resume     dtest campaign --resume ${oneLine(summary.path, 500)}`]),
      `reproduce  ${oneLine(summary.command, 2000)}`,
    ].join('\n'),
  ];
  return sections.filter((section) => section !== '').join('\n\n');
}

/** Formats the number of runs, their speed and their totals. */
export function formatTotals({
  done,
  total,
  elapsedMs,
  seedsPerSecond,
  workers,
  virtualMs,
  events,
  operations,
}: CampaignSummary): string {
  const runs = done === total ? plural(done, 'run') : `${count(done)} of ${plural(total, 'run')}`;
  const all = operations.ok + operations.fail + operations.info;
  return [
    `${runs} in ${duration(elapsedMs)} with ${plural(workers, 'worker')}: ${digits(seedsPerSecond)} per second`,
    virtualMs === 0
      ? plural(all, 'operation')
      : `${digits(virtualMs / 3.6e6)} hours of virtual time, ${plural(all, 'operation')}, ${plural(events, 'event')}`,
  ].join('\n');
}

function groupList(title: string, groups: readonly Group[]): string {
  if (groups.length === 0) return '';
  const left = groups.length - maxGroups;
  const more = left > 0 ? [`and ${plural(left, 'more kind')}, in the report`] : [];
  return [title, ...groups.slice(0, maxGroups).map(groupText), ...more].join('\n');
}

function groupText({ kind, count: runs, outcome, examples }: Group, at: number): string {
  const lines = selectExamples(examples).flatMap((example) => [
    `     seed ${example.seed}, ${plural(example.operations, 'operation')}: ${oneLine(example.reason, 300)}`,
    `       reproduce  ${oneLine(example.command, 2000)}`,
    ...(example.path === null ? [] : [`       saved      ${oneLine(example.path, 500)}`]),
  ]);
  const crashed = outcome === 'crashed' ? 'crashed, ' : '';
  return [
    `${String(at + 1).padStart(3)}. ${crashed}${oneLine(labelFailureKind(kind), 300)}: ${plural(runs, 'run')}`,
    ...lines,
  ].join('\n');
}

/** Selects the smallest examples, including a saved one if there is any. */
function selectExamples(examples: readonly Example[]): readonly Example[] {
  const smallest = examples.slice(0, maxExamples);
  const saved = examples.find(({ path }) => path !== null);
  if (saved === undefined || smallest.some(({ path }) => path !== null)) return smallest;
  return [...smallest.slice(0, -1), saved];
}

function formatCode({ codeCoverage = [], path }: CampaignSummary): string {
  if (codeCoverage.length === 0) return '';
  return [
    ...codeCoverage.map((each) => `covered    ${oneLine(formatCodeCoverage(each), 500)}`),
    `           go tool cover -html ${oneLine(path, 500)}/${coverProfileFile}`,
  ].join('\n');
}

/** A coverage point is rare if a smaller percentage of runs reached it. */
const rarePercent = 2;

/** Lists the coverage points that few or no runs reached. */
function formatCoverage({ landmarks = [], combinations }: CampaignSummary): string {
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const rare = landmarks.filter(({ runs, of }) => 100 * runs < rarePercent * of);
  const lines = Map.groupBy(rare, ({ system, runs }) => {
    const title = runs === 0 ? 'not covered' : 'rarely covered';
    return hasOneSystem ? title : `${title} (${shorten(system, 30)})`;
  });
  const describe = ({ landmark, runs }: CoverageSummary): string =>
    shorten(labelCoveragePoint(landmark), 80) + (runs === 0 ? '' : ` (${plural(runs, 'run')})`);
  return [...lines]
    .map(([title, points]) => `${title}: ${points.map(describe).join(', ')}`)
    .join('\n');
}
