import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { createCampaignDocument } from '../../reports/campaign/document.ts';
import { renderCampaignJunit } from '../../reports/campaign/junit.ts';
import { buildCampaignNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { formatBrief } from '../../reports/document/blocks.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';
import { revokeCampaignPass } from '../../commands/campaign/write-summary.ts';

/** Creates the outcome of a campaign, or of its merged shards. */
export function createCampaignOutcome(
  summary: CampaignSummary,
  { verbose }: { readonly verbose: boolean },
): TestOutcome {
  const document = createCampaignDocument(summary);
  return {
    exitCode: summary.exitCode,
    reason: summary.reason,
    text: verbose ? formatVerbose(document) : formatBrief(document),
    json: summary,
    renderJunit: (outcome) => renderCampaignJunit(summary, outcome),
    renderMarkdown: (outcome) => formatMarkdown(document, outcome),
    revokePass: (outcome) => revokeCampaignPass(summary, outcome),
    listNotices: () => buildCampaignNotices(summary),
  };
}
