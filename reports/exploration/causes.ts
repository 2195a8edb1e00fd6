// Groups the findings of a list of requests by their cause, since one bug shows in many pairs.
import { markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import type { Table } from '../table.ts';
import type { Failure, ScenarioResult } from '../../core/run/exploration.ts';
import { findConflictingPair } from './trace-table.ts';

/** Names the table at which requests interfered, the request that had a fault, or the error of a crash. */
function describeCause({ kind, cause, steps, finding }: Failure): string {
  if (cause !== undefined) return `crash: ${cause}`;
  if (finding === undefined) return kind;
  if (finding.requests.length === 1) return `fault in ${finding.requests.join()}`;
  const pair = findConflictingPair(steps.filter(({ request }) => request !== undefined));
  const target = pair.findLast(({ access }) => access?.target)?.access?.target;
  return `race on ${target ?? finding.subjects.join(', ')}`;
}

/** Keeps the first failure first. */
export function sortByCause(failures: readonly Failure[]): readonly Failure[] {
  return [...Map.groupBy(failures, describeCause).values()].flat();
}

export function hasIndex({ comparison, failures }: ScenarioResult): boolean {
  return comparison !== undefined && failures.length > 1;
}

/** Lists the failures by number. In HTML, each links to the element with the ID that `getId` returns. */
export function tabulateIndex(
  failures: readonly Failure[],
  getId: (index: number) => string = String,
): Table<Failure> {
  return {
    rows: failures,
    group: { title: 'cause', cell: describeCause },
    columns: [
      { title: '#', kind: 'number', cell: (failure) => `${failures.indexOf(failure) + 1}` },
      {
        title: 'finding',
        kind: 'text',
        maxWidth: 110,
        cell(failure) {
          const text = failure.finding?.id ?? failure.message;
          return {
            text,
            html: markup`<a href="#${getId(failures.indexOf(failure))}">${clip(text, 300)}</a>`,
          };
        },
      },
    ],
  };
}
