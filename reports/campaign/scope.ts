// What a campaign has tested, and what it has not reached.
import { labelCoveragePoint } from '../../core/protocol/display-labels.ts';
import { count, duration, formatRoughDuration, joinWithAnd, plural, rate } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { CampaignSummary, CoverageSummary } from '../../core/run/campaign-summary.ts';
import { formatSeedRange } from './tables.ts';
import { coverProfileFile, formatCodeCoverage, formatHints } from './code-coverage.ts';
import { formatStorageCalls, formatUntriedCalls } from './storage-calls.ts';
import { listCampaignUntried } from './untried.ts';
import { describeLongestRecovery } from './recovery.ts';
import { type Element, path, row } from '../document/elements.ts';

export function listScopeRows(summary: CampaignSummary): Element[] {
  const { combinations, codeCoverage = [] } = summary;
  const size = `${plural(combinations.length, 'combination')}, ${shorten(formatSeedRange(summary), 100)}`;
  const rare = listPoints(summary, ({ runs, of }) => runs > 0 && 100 * runs < rarePercent * of);
  const profile = shellQuote(`${summary.path}/${coverProfileFile}`);
  return [
    row('tested', `${describeSubjects(summary)} (${size})`),
    row('ran', describeTotals(summary)),
    ...listCampaignUntried(summary).map((phrase) => row('not tried', phrase)),
    row('recovered', describeLongestRecovery(summary)),
    ...[...formatStorageCalls(summary), ...formatUntriedCalls(summary)].map((line) =>
      row('storage', line),
    ),
    row('unreached', listUnreached(summary).join(', ')),
    row('rare', rare.join(', ')),
    ...formatHints(summary).map((hint) => row('noticed', hint)),
    ...codeCoverage.map((each) => row('covered', formatCodeCoverage(each))),
    path('', codeCoverage.length === 0 ? null : `go tool cover -html ${profile}`),
  ];
}

/** Says in one sentence what ran, and for how long. */
export function describeWork(summary: CampaignSummary): string {
  const { done, operations, virtualMs, elapsedMs } = summary;
  const all = plural(operations.ok + operations.fail + operations.info, 'operation');
  const virtual = virtualMs === 0 ? '' : ` (${formatRoughDuration(virtualMs)} of simulated time)`;
  return `${describeSubjects(summary)}: ${plural(done, 'run')} with ${all} in ${formatRoughDuration(elapsedMs)}${virtual}`;
}

/** Names the workloads and the systems of a campaign. */
function describeSubjects({ combinations }: CampaignSummary): string {
  const list = (key: 'workload' | 'system'): string =>
    shorten(joinWithAnd([...new Set(combinations.map((each) => each[key]))]), 300);
  return `${list('workload')} on ${list('system')}`;
}

/** Formats the number of runs, their speed and their totals. */
function describeTotals({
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
