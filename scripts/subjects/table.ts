// Counts the verdicts on many subjects.
import { bugs } from './bugs.ts';
import { mayBeCutShort } from './case.ts';
import type { Examination, Rating } from './properties.ts';
import { kinds } from './traits.ts';

/** What the table needs of an examination. */
export type Rated = Pick<Examination, 'case' | 'rating' | 'mistakes'>;

/** The shares of right verdicts that dtest aims for. */
const goals = { correct: 0.95, faulty: 0.9 };

const ratings: readonly Rating[] = ['right', 'unknown', 'missed', 'false pass', 'false blame'];

/** Counts the right verdicts among the subjects that count toward a goal. */
export function countRight(
  all: readonly Rated[],
  group: keyof typeof goals,
): { readonly right: number; readonly of: number } {
  const counted = all.filter(({ case: given }) => {
    const { bug } = given;
    if (mayBeCutShort(given)) return false;
    if (bug === undefined) return group === 'correct';
    return group === 'faulty' && bugs[bug].whyInvisible === undefined;
  });
  return { right: counted.filter(({ rating }) => rating === 'right').length, of: counted.length };
}

/** Formats a Markdown table of the ratings by kind, and the shares of right verdicts. */
export function formatTable(all: readonly Rated[]): string {
  const rows = [
    ['Subjects', 'Count', 'Right', 'UNKNOWN', 'Missed', 'False pass', 'False blame', 'False claim'],
    ...kinds.flatMap((kind) => {
      const own = all.filter((each) => each.case.kind === kind);
      return [
        createRow(
          `correct ${kind}`,
          own.filter((each) => each.case.bug === undefined),
        ),
        createRow(
          `faulty ${kind}`,
          own.filter((each) => each.case.bug !== undefined),
        ),
      ];
    }),
    createRow('all', all),
  ];
  return [
    ...alignColumns(rows),
    '',
    'Without a time limit or a signal:',
    formatShare(all, 'correct', 'VALID'),
    formatShare(all, 'faulty', 'INVALID'),
  ].join('\n');
}

function createRow(name: string, some: readonly Rated[]): string[] {
  const counts = [
    some.length,
    ...ratings.map((rating) => some.filter((each) => each.rating === rating).length),
    some.filter(({ mistakes }) => mistakes.some(({ kind }) => kind === 'false claim')).length,
  ];
  return [name, ...counts.map(String)];
}

function alignColumns([heading = [], ...rest]: readonly (readonly string[])[]): string[] {
  const widths = heading.map((title, at) =>
    Math.max(title.length, ...rest.map((row) => row[at]?.length ?? 0)),
  );
  const rule = widths.map((width, at) => (at === 0 ? '-' : ':').padStart(width, '-'));
  return [heading, rule, ...rest].map((row) => {
    const cells = row.map((cell, at) =>
      at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0),
    );
    return `| ${cells.join(' | ')} |`;
  });
}

function formatShare(all: readonly Rated[], group: keyof typeof goals, verdict: string): string {
  const { right, of } = countRight(all, group);
  const percent = ((100 * right) / Math.max(1, of)).toFixed(1);
  return `- ${verdict} for ${right} of ${of} ${group} subjects, or ${percent} %. The goal is ${100 * goals[group]} %.`;
}
