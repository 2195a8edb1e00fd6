import { formatMarkdownTable } from '../table.ts';
import { formatMarkdownHeading } from '../headline.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import { count } from '../format.ts';
import { cell, fenced } from '../markup/markdown-text.ts';
import type { CampaignSummary, Group } from '../../core/run/campaign-summary.ts';
import {
  buildCombinationTable,
  buildCampaignFaultTable,
  formatSeedRange,
  labelGroup,
  listOtherGroups,
} from './tables.ts';
import type { BugSummary } from '../../core/run/bug-summary.ts';
import { describeCount, labelBug, listBugCommands, listBugFacts, statusLabels } from './bugs.ts';
import { formatTotals } from './text.ts';
import { formatCodeCoverage, formatHints } from './code-coverage.ts';
import { formatStorageCalls, formatUntriedCalls } from './storage-calls.ts';
import { listCampaignUntried } from './untried.ts';
import { formatRecoverySentences } from './recovery.ts';

const maxGroups = 20;

/** Renders `summary.md`, for CI job summaries and pull request comments. */
export function renderCampaignMarkdown(
  summary: CampaignSummary,
  outcome: Outcome = summary,
): string {
  const { bugs, unknowns } = summary;
  const parts = [
    formatMarkdownHeading(outcome, `campaign over ${cell(formatSeedRange(summary))}`),
    cell(outcome.reason, 2000),
    formatTotals(summary),
    ...formatBugs(bugs),
    formatMarkdownTable(buildCombinationTable(summary)),
    ...section('Inconclusive', unknowns),
    ...section('Other findings', listOtherGroups(summary)),
    formatMarkdownTable(buildCampaignFaultTable(summary)),
    ...listCampaignUntried(summary).map((each) => `Not tried: ${cell(each, 500)}`),
    ...formatRecoverySentences(summary).map((sentence) => cell(sentence, 1000)),
    ...formatStorageCalls(summary).map((line) => `Storage: ${cell(line, 500)}`),
    ...formatUntriedCalls(summary).map((line) => cell(line, 2000)),
    ...formatHints(summary).map((line) => cell(line, 500)),
    ...(summary.codeCoverage ?? []).map((each) => `Covered ${cell(formatCodeCoverage(each), 500)}`),
    summary.problems
      .slice(0, 20)
      .map((problem) => `- ${cell(problem, 500)}`)
      .join('\n'),
    fenced(summary.command),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function formatBugs(bugs: readonly BugSummary[]): readonly string[] {
  const entries = bugs.slice(0, maxGroups).flatMap((bug) => {
    const commands = listBugCommands(bug).map(([, command]) => command);
    return [
      `**${statusLabels[bug.status]}: ${cell(labelBug(bug, bugs), 300)}**: ${describeCount(bug)}`,
      listBugFacts(bug)
        .map(([label, text]) => `- ${label}: ${cell(text, 600)}`)
        .join('\n'),
      commands.length === 0 ? '' : fenced(commands.join('\n')),
    ];
  });
  return entries.length === 0 ? [] : ['### Bugs', ...entries];
}

function section(title: string, groups: readonly Group[]): readonly string[] {
  if (groups.length === 0) return [];
  return [`### ${title}`, ...groups.slice(0, maxGroups).map(groupText)];
}

function groupText(group: Group): string {
  const { count: runs, examples } = group;
  const [first] = examples;
  const title = `**${cell(labelGroup(group), 300)}**: ${count(runs)}`;
  if (first === undefined) return title;
  const seeds = examples.map(({ seed }) => seed).join(', ');
  return [
    `${title}, the smallest with seeds ${seeds}`,
    cell(first.reason, 600),
    fenced(first.command),
  ].join('\n\n');
}
