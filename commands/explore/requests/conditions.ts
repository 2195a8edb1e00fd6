import {
  type Condition,
  type Decision,
  met,
  requireEvidence,
} from '../../../core/verdict/decision.ts';
import { plural } from '../../../reports/format.ts';
import { type SearchFacts, noCaseFailed, searchFinished } from '../conditions.ts';
import type { Failure } from '../../../core/run/exploration.ts';
import type { Disagreement } from './specification.ts';

export interface ListFacts extends SearchFacts {
  /** The tables that have differed from their copies after a restore. */
  readonly unrestored: readonly string[];
  readonly disagreements: readonly Disagreement[];
  /** A sentence for each request that was refused or wrote nothing in every serial order. */
  readonly ineffective: readonly string[];
  readonly hasComparedRows: boolean;
  /** The findings that are no failures. */
  readonly findings: readonly Failure[];
  /** The other conditions of a scenario that the search of a pair or of a request did not meet. */
  readonly unmet: Decision['unmet'];
  /** The pairs and requests whose essential cases did not all start in time. */
  readonly unfinished: readonly string[];
}

/** In order of precedence for the headline. */
export const listConditions: readonly Condition<ListFacts>[] = [
  searchFinished,
  requireEvidence('restore-was-confirmed', ({ unrestored }) =>
    unrestored.length === 0
      ? []
      : [
          `a restore did not undo the changes in ${unrestored.join(', ')}, which fired no trigger; \`ignore\` a table of the application if its rows do not matter, or write a scenario with assertions`,
        ],
  ),
  requireEvidence('serial-runs-agree', ({ disagreements }) => {
    const subjects = [...new Set(disagreements.flatMap((each) => each.subjects))];
    const changed = disagreements.find(({ statuses }) => statuses.length > 1);
    const { order, statuses = [] } = changed ?? disagreements[0] ?? {};
    if (order === undefined) return [];
    const runs = `serial runs of ${order.join(' then ')}`;
    return changed
      ? [
          `${runs} got ${statuses.join(', and later ')}; the application has state that dtest cannot restore, such as a cache, a file or a rate limit; if it is in memory, set \`restart: true\``,
        ]
      : [
          `${runs} left different rows; if they do not matter, add ignore: ['${subjects.join("', '")}'], or set \`restart: true\` if they depend on a process's memory`,
        ];
  }),
  noCaseFailed,
  // Only the user can say whether a request must be atomic.
  requireEvidence('faults-left-no-wrong-rows', ({ findings }) =>
    findings.flatMap(({ finding, message }) =>
      finding?.level === 'warning'
        ? `${message}; list the request in \`atomic\` if that is a bug, or else add accept: ['${finding.id}']`
        : [],
    ),
  ),
  requireEvidence('requests-took-effect', ({ ineffective }) =>
    [...new Set(ineffective)].slice(0, 3),
  ),
  requireEvidence('rows-were-compared', ({ hasComparedRows }) =>
    hasComparedRows
      ? []
      : [
          "no request changed a row that dtest compares; check `ignore`, and that the application uses the database of the role's `url`",
        ],
  ),
  requireEvidence('all-pairs-ran', ({ unfinished }) =>
    unfinished.length === 0
      ? []
      : [
          `\`time\` left out essential cases in ${plural(unfinished.length, 'part')}, from ${unfinished[0]} on; raise or remove it`,
        ],
  ),
  {
    id: 'parts-are-valid',
    assess: ({ unmet }) => unmet.find(({ status }) => status === 'violated') ?? unmet[0] ?? met,
  },
];
