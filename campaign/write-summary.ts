import type { CampaignSummary } from '../reports/campaign/campaign-summary.ts';
import { renderCampaignMarkdown } from '../reports/campaign/markdown.ts';
import { renderCampaignPage } from '../reports/campaign/page.ts';
import { jsonArtifact, tryWriteArtifacts } from '../results/run-directory.ts';

/**
 * Writes the summary files to the campaign's directory, and adds a problem for each file that could
 * not be written.
 */
export async function writeSummary(summary: CampaignSummary): Promise<CampaignSummary> {
  const writeErrors = await tryWriteArtifacts(summary, [
    jsonArtifact('summary.json', summary),
    { path: 'summary.md', content: renderCampaignMarkdown(summary) },
    { path: 'summary.html', content: await renderCampaignPage(summary) },
  ]);
  return { ...summary, problems: [...summary.problems, ...writeErrors] };
}
