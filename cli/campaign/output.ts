import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { renderCampaignJunit } from '../../reports/campaign/junit.ts';
import { renderCampaignMarkdown } from '../../reports/campaign/markdown.ts';
import { formatCampaign } from '../../reports/campaign/text.ts';
import { buildCampaignNotices } from '../shared/ci/notices.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';

/** Creates the outcome of a campaign, or of its merged shards. */
export function createCampaignOutcome(
  summary: CampaignSummary,
  { verbose }: { readonly verbose: boolean },
): TestOutcome {
  const options = { color: wantsColor(), brief: !verbose, omitsVerdict: true };
  return {
    exitCode: summary.exitCode,
    reason: summary.reason,
    text: `\n${formatCampaign(summary, options)}`,
    json: summary,
    renderJunit: (outcome) => renderCampaignJunit(summary, outcome),
    renderMarkdown: (outcome) => renderCampaignMarkdown(summary, outcome),
    listNotices: () => buildCampaignNotices(summary),
  };
}
