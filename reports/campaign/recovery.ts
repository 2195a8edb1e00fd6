import type { Markup } from '../markup/markup.ts';
import { shorten } from '../../core/visible-text.ts';
import { renderList, renderSection } from '../page/elements.ts';
import { describeRecovery } from '../waivers.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';

/** Says how long the longest recovery of a campaign took. Returns an empty string if it had none. */
export function describeLongestRecovery({
  longestRecovery,
  combinations,
}: CampaignSummary): string {
  if (longestRecovery === undefined) return '';
  const { seed, combination } = longestRecovery;
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const system = hasOneSystem ? '' : ` of ${shorten(combinations[combination]?.system ?? '', 60)}`;
  return describeRecovery(longestRecovery, `, with seed ${seed}${system}`);
}

/** Returns `null` if no run has recovered from faults. */
export function renderRecoverySection(summary: CampaignSummary): Markup | null {
  const recovery = describeLongestRecovery(summary);
  const list = renderList(recovery === '' ? [] : [`The cluster recovered ${recovery}.`]);
  return list && renderSection('recovery', 'Recovery', list);
}
