import { labelCoveragePoint } from '../../core/protocol/display-labels.ts';
import { count, digits } from '../format.ts';
import type { Table, Column, Cell } from '../table.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import {
  type CampaignSummary,
  type CombinationSummary,
  type CoverageSummary,
  type FaultSummary,
  type Outcome,
  outcomes,
  type FindingGroup,
  type Group,
} from '../../core/run/campaign-summary.ts';

/** Formats the number of runs: `100`, or `40 of 100` if some are missing. */
export function formatProgress({ done, total }: Pick<CampaignSummary, 'done' | 'total'>): string {
  return done === total ? count(done) : `${count(done)} of ${count(total)}`;
}

/** Labels the number of runs with an outcome. Only failed and inconclusive runs have a color. */
export function markOutcome(outcome: Outcome, runs: number): Cell & { readonly text: string } {
  if (runs === 0 || outcome === 'valid') return { text: count(runs) };
  return { text: count(runs), tone: outcome === 'unknown' ? 'unsure' : 'bad' };
}

/** Builds the table of outcomes for each combination of workload, system, faults and settings. */
export function buildCombinationTable(summary: CampaignSummary): Table<CombinationSummary> {
  return {
    rows: summary.combinations,
    columns: [
      { title: 'workload', kind: 'header', maxWidth: 30, cell: ({ workload }) => workload },
      { title: 'system', maxWidth: 30, cell: ({ system }) => system },
      { title: 'faults', maxWidth: 60, cell: ({ nemesis }) => nemesis },
      { title: 'settings', maxWidth: 60, shown: 'if used', cell: ({ settings }) => settings },
      { title: 'runs', kind: 'number', cell: formatProgress },
      ...outcomes.map((outcome): Column<CombinationSummary> => ({
        title: outcome,
        kind: 'number',
        cell: (each) => markOutcome(outcome, each.outcomes[outcome]),
      })),
      {
        title: 'known',
        kind: 'number',
        shown: 'if used',
        cell: ({ knownRuns }) => (knownRuns === undefined ? '' : count(knownRuns)),
      },
      { title: 'runs/s', kind: 'number', cell: ({ seedsPerSecond }) => digits(seedsPerSecond) },
    ],
  };
}

/** Builds the table of how often each fault had an effect. */
export function buildCampaignFaultTable({ faults }: CampaignSummary): Table<FaultSummary> {
  const formatShare = ({ effective, injected }: FaultSummary): string =>
    formatPercent(effective, injected);
  return {
    rows: faults,
    columns: [
      { title: 'fault', kind: 'header', maxWidth: 30, cell: ({ fault }) => fault },
      { title: 'injected', kind: 'number', cell: ({ injected }) => count(injected) },
      { title: 'had effect', kind: 'number', cell: ({ effective }) => count(effective) },
      { title: 'percent', kind: 'number', shown: 'in HTML', cell: formatShare },
      { title: 'in runs', kind: 'number', cell: ({ runs }) => count(runs) },
      { title: 'effect in runs', kind: 'number', cell: ({ runsAffected }) => count(runsAffected) },
    ],
  };
}

/** Builds the table of how many runs reached each coverage point. */
export function buildCoverageTable({ landmarks = [] }: CampaignSummary): Table<CoverageSummary> {
  return {
    rows: landmarks,
    columns: [
      { title: 'system', cell: ({ system }) => system },
      {
        title: 'coverage point',
        kind: 'header',
        cell: ({ landmark }) => labelCoveragePoint(landmark),
      },
      { title: 'runs', kind: 'number', cell: ({ runs }) => (runs === 0 ? 'never' : count(runs)) },
      { title: 'percent', kind: 'number', cell: ({ runs, of }) => formatPercent(runs, of) },
    ],
  };
}

function formatPercent(part: number, whole: number): string {
  return whole === 0 ? '–' : `${digits((100 * part) / whole)} %`;
}

/** Formats the seeds that a campaign covers: `seeds 1..1000, shard 3/16`. */
export function formatSeedRange({ seeds, shard }: CampaignSummary): string {
  return `seeds ${seeds}${shard === undefined ? '' : `, shard ${shard}`}`;
}

/** Describes a combination: `register on raft (faults kill; reads local)`. */
export function describeCombination({
  workload,
  system,
  nemesis,
  settings,
}: CombinationSummary): string {
  const faults = nemesis === 'none' ? 'no faults' : nemesis && `faults ${nemesis}`;
  const variant = [faults, settings].filter((part) => part !== '').join('; ');
  return `${workload} on ${system}${variant && ` (${variant})`}`;
}

/** Names the cause that the runs of a group share. */
export function labelGroup(group: Group | FindingGroup): string {
  const cause = labelFailureKind(group.kind);
  if ('status' in group) return `${group.status}: ${cause}`;
  return group.outcome === 'crashed' ? `crashed: ${cause}` : cause;
}

/** Lists the findings that decided no run, without the violations, which the summary has as bugs or as their consequences. */
export function listOtherGroups({ otherFindings = [], bugs }: CampaignSummary): FindingGroup[] {
  return otherFindings.filter(({ status }) => status !== 'violation' || bugs.length === 0);
}
