import { plural } from '../format.ts';
import type { Markup } from '../markup/markup.ts';
import { shorten } from '../../core/visible-text.ts';
import type { OverviewRow } from '../overview.ts';
import { renderList, renderSection } from '../page/elements.ts';
import { describeRecovery, describeWaiver } from '../waivers.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';

/** Lists the longest recovery of a campaign, and the demands that its runs did not make. */
export function listRecoveryRows(summary: CampaignSummary): OverviewRow[] {
  const { longestRecovery, waived = [], combinations } = summary;
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const nameSystem = (system = ''): string => (hasOneSystem ? '' : ` of ${shorten(system, 60)}`);
  const waivers = waived.map((waiver): OverviewRow => {
    const where = ` (${plural(waiver.runs, 'run')}${nameSystem(waiver.system)})`;
    return ['waived', describeWaiver(waiver, where)];
  });
  if (longestRecovery === undefined) return waivers;
  const { seed, combination } = longestRecovery;
  const where = `, with seed ${seed}${nameSystem(combinations[combination]?.system)}`;
  return [['recovered', describeRecovery(longestRecovery, where)], ...waivers];
}

/** Formats the same rows as sentences. */
export function formatRecoverySentences(summary: CampaignSummary): string[] {
  return listRecoveryRows(summary).map(([label, text]) =>
    label === 'waived' ? `dtest waived ${text}.` : `The cluster recovered ${text}.`,
  );
}

/** Returns `null` if no run has recovered from faults or waived a demand. */
export function renderRecoverySection(summary: CampaignSummary): Markup | null {
  const list = renderList(formatRecoverySentences(summary));
  return list && renderSection('recovery', 'Recovery', list);
}
