import { join, relative } from 'node:path';
import { type Outcome, exitCodeAfterFailedWrite } from '../../core/verdict/exit-codes.ts';
import { maskData } from '../../core/secrets/mask.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { renderCampaignPage } from '../../reports/campaign/page.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';
import {
  explanationFile,
  jsonArtifact,
  readJson,
  tryWriteArtifacts,
} from '../../results/run-directory.ts';
import { addCausesOfBugs } from './bugs/examine-bugs.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';
import { createCampaignDocument } from '../../reports/campaign/document.ts';
import type { BugSummary } from '../../core/run/bug-summary.ts';
import { renderBugStory } from '../../reports/explanation/section.ts';
import type { Markup } from '../../reports/markup/markup.ts';

/**
 * Writes the summary files to the campaign's directory, and adds a problem for each file that could
 * not be written.
 */
export async function writeSummary(given: CampaignSummary): Promise<CampaignSummary> {
  return writeFiles(maskData(await addCausesOfBugs(given)));
}

/** Saves that the command of a campaign has failed after its verdict. Resolves with the write errors. */
export async function revokeCampaignPass(
  summary: CampaignSummary,
  { exitCode, reason }: Outcome,
): Promise<readonly string[]> {
  const { problems } = await writeFiles(maskData({ ...summary, exitCode, reason }));
  return problems.slice(summary.problems.length);
}

async function writeFiles(summary: CampaignSummary): Promise<CampaignSummary> {
  const verdictErrors = await tryWriteArtifacts(summary, [jsonArtifact('summary.json', summary)]);
  const exitCode =
    verdictErrors.length === 0 ? summary.exitCode : exitCodeAfterFailedWrite(summary.exitCode);
  const reportErrors = await tryWriteArtifacts(summary, [
    { path: 'summary.md', content: formatMarkdown(createCampaignDocument(summary)) },
    {
      path: 'summary.html',
      content: await renderCampaignPage(
        { ...summary, exitCode },
        (path) => relative(summary.path, path),
        await readStories(summary),
      ),
    },
  ]);
  return {
    ...summary,
    exitCode,
    problems: [...summary.problems, ...verdictErrors, ...reportErrors],
  };
}

/** Reads the story of each bug's saved run. A run that was aborted or deleted has none. */
async function readStories({ bugs }: CampaignSummary): Promise<Map<BugSummary, Markup>> {
  const stories = new Map<BugSummary, Markup>();
  for (const bug of bugs) {
    const { path = null } = bug.example ?? {};
    if (path === null) continue;
    const story = await readJson(join(path, explanationFile))
      .then((saved) => renderBugStory(saved as Explanation, bug))
      .catch(() => undefined);
    if (story !== undefined) stories.set(bug, story);
  }
  return stories;
}
