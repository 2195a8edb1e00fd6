import { count } from '../../../reports/format.ts';
import {
  type JunitCase,
  type JunitProblem,
  junitDocument,
} from '../../../reports/junit-document.ts';
import { cell } from '../../../reports/markup/markdown-text.ts';
import type { CheckedFile } from '../../../commands/check/check-source.ts';
import { formatMarkdownTable } from '../../../reports/table.ts';
import { formatVerdictMarkdown } from '../../../reports/verdict-marks.ts';
import { formatEvidenceLines } from '../../check/evidence-lines.ts';
import type { Outcome } from '../../../core/verdict/exit-codes.ts';
import { formatMarkdownHeading } from '../../../reports/headline.ts';

/** The input for the CI reports of `dtest check`. */
export interface CheckReport {
  readonly startedAt: string;
  /** The command line. */
  readonly command: string;
  readonly files: readonly CheckedFile[];
  readonly unreadable: readonly { readonly file: string; readonly error: string }[];
}

/** The maximum number of histories in a pull request comment. Invalid ones come first. */
const maxFiles = 50;

/** Renders the results of `dtest check` as a Markdown summary for CI, invalid files first. */
export function checkMarkdown({ files, unreadable }: CheckReport, outcome: Outcome): string {
  const rank = { invalid: 0, unknown: 1, valid: 2 } as const;
  const ordered = [...files].sort(
    (one, other) => rank[one.verdict.valid] - rank[other.verdict.valid],
  );
  const rest = ordered.length - maxFiles;
  const rows = [
    ...unreadable.map(({ file, error }) => [file, '❌ unreadable', error]),
    ...ordered
      .slice(0, maxFiles)
      .map(({ file, verdict, operations, checkers, model }) => [
        file,
        formatVerdictMarkdown(verdict.valid),
        verdict.summary,
        count(operations),
        [checkers.join(', '), ...(model === null ? [] : [`as ${model}`])].join(' '),
      ]),
  ];
  const columns = ['history', 'verdict', 'because', 'operations', 'checked by'].map(
    (title, at) => ({ title, cell: (row: readonly string[]) => row[at] ?? '' }),
  );
  const parts = [
    formatMarkdownHeading(outcome, `${count(files.length + unreadable.length)} histories`),
    formatMarkdownTable({ columns, rows }),
    rest > 0 ? cell(`…and ${count(rest)} more`) : '',
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Formats JUnit XML with a test case for each history. */
export function checkJunit(
  { startedAt, command, files, unreadable }: CheckReport,
  outcome: Outcome,
): string {
  return junitDocument({
    name: 'dtest check',
    className: 'dtest.check',
    outcome,
    startedAt,
    seconds: files.reduce((sum, { tookMs }) => sum + tookMs / 1000, 0),
    properties: { command },
    cases: [
      ...files.map((each): JunitCase => ({
        name: each.file,
        seconds: each.tookMs / 1000,
        problem: toJunitFailure(each),
      })),
      ...unreadable.map(({ file, error }): JunitCase => ({
        name: file,
        problem: { kind: 'error', type: 'unreadable', message: error, text: '' },
      })),
    ],
    output: command,
  });
}

/** An `unknown` history also fails its test case, because CI must not pass on it. */
function toJunitFailure(checked: CheckedFile): JunitProblem | null {
  const { verdict } = checked;
  if (verdict.valid === 'valid') return null;
  const text = formatEvidenceLines(checked).join('\n');
  return { kind: 'failure', type: verdict.valid, message: verdict.summary, text };
}
