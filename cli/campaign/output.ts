import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { formatBriefCampaign } from '../../reports/brief/campaign.ts';
import { renderCampaignJunit } from '../../reports/campaign/junit.ts';
import { renderCampaignMarkdown } from '../../reports/campaign/markdown.ts';
import { formatCampaign } from '../../reports/campaign/text.ts';
import { buildCampaignNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';

/** Creates the outcome of a campaign, or of its merged shards. */
export function createCampaignOutcome(
  summary: CampaignSummary,
  { verbose }: { readonly verbose: boolean },
): TestOutcome {
  return {
    exitCode: summary.exitCode,
    reason: summary.reason,
    text: verbose
      ? `\n${formatCampaign(summary, { omitsVerdict: true })}`
      : formatBriefCampaign(summary),
    json: summary,
    renderJunit: (outcome) => renderCampaignJunit(summary, outcome),
    renderMarkdown: (outcome) => renderCampaignMarkdown(summary, outcome),
    listNotices: () => buildCampaignNotices(summary),
  };
}
