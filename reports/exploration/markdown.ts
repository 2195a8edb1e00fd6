import { cell, fenced } from '../markup/markdown-text.ts';
import { formatMarkdownTable } from '../table.ts';
import { formatVerdictMarkdown } from '../verdict-marks.ts';
import { hasIndex, tabulateIndex } from './causes.ts';
import { gridLegend, tabulatePairs } from './comparison.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { type PinFormat, formatFailure, listFacts } from './text.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import { getExplorationOutcome } from './outcome.ts';
import { formatMarkdownHeading } from '../headline.ts';

/** Renders `summary.md`, for CI job summaries and pull request comments. */
export function renderExplorationMarkdown(
  exploration: Exploration,
  formatPin: PinFormat,
  outcome: Outcome = getExplorationOutcome(exploration),
): string {
  const { system, scenarios } = exploration;
  const blocks = scenarios.flatMap((scenario) => [
    `### ${formatVerdictMarkdown(scenario.valid)}: ${cell(scenario.name)}`,
    cell(scenario.reason, 2000),
    ...(scenario.comparison?.parts[0]
      ? [formatMarkdownTable(tabulatePairs(scenario.comparison)), gridLegend]
      : []),
    listFacts(scenario)
      .map(([name, text]) => `- **${name}:** ${cell(text, 2000)}`)
      .join('\n'),
    ...(hasIndex(scenario) ? [formatMarkdownTable(tabulateIndex(scenario.failures))] : []),
    ...scenario.failures.flatMap((failure, at) => [
      `**Failure${hasIndex(scenario) ? ` ${at + 1}` : ''}:** ${cell(failure.message, 1000)}`,
      fenced(formatFailure(failure, null, at).join('\n'), 'text', 10_000),
      ...(failure.pin === '' ? [] : [fenced(formatPin(failure.pin, scenario.name))]),
    ]),
  ]);
  return `${formatMarkdownHeading(outcome, `explore ${cell(system)}`)}\n\n${blocks.join('\n\n')}\n`;
}
