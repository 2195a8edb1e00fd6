import { type Outcome, exitCodes, getStatus } from '../../../core/verdict/exit-codes.ts';
import { formatMarkdownHeading } from '../../../reports/headline.ts';
import { junitDocument } from '../../../reports/junit-document.ts';
import { fenced } from '../../../reports/markup/markdown-text.ts';
import type { TestOutcome } from '../outcome.ts';

/**
 * Creates the outcome of a command that has no results, because it failed or did not finish. It lacks
 * the arguments: until the system has been loaded, dtest cannot know which of them are secrets.
 */
export function createBareOutcome({ exitCode, reason }: Outcome, name: string): TestOutcome {
  const subject = `dtest ${name}`;
  const level = exitCode === exitCodes.unknown ? 'warning' : 'error';
  return {
    exitCode,
    reason,
    text: '',
    json: { schema: 2 },
    renderJunit: (outcome) =>
      junitDocument({
        name: subject,
        className: `dtest.${name}`,
        outcome,
        startedAt: new Date().toISOString(),
        seconds: 0,
        properties: { command: subject },
        cases: [],
        output: '',
      }),
    renderMarkdown: (outcome) =>
      `${[formatMarkdownHeading(outcome, subject), fenced(outcome.reason)].join('\n\n')}\n`,
    listNotices: () => [
      { level, title: `${subject}: ${getStatus({ exitCode })}`, message: reason },
    ],
  };
}
