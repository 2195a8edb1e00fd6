import type { JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listLinearizations } from '../../reports/evidence/linearizations.ts';

/** A verdict and how it was reached. */
export interface NotedVerdict {
  readonly verdict: Verdict;
  readonly format: string;
  /** Whether dtest chose the checker. Default: false. */
  readonly guessed?: boolean;
}

/** A reason for `invalid` that Jepsen's or Maelstrom's checker of the same workload does not apply. */
interface StricterRule {
  readonly applies: (noted: NotedVerdict) => boolean;
  readonly note: string;
}

/** checkers/usage.ts lists these rules for the manual, as `unlikeJepsen`. */
const stricterRules: readonly StricterRule[] = [
  {
    applies: ({ verdict }) => hasFinding(verdict, 'set-full', 'duplicated'),
    note: 'a read must not return an element twice; --delivery at-least-once accepts it',
  },
  {
    applies: ({ verdict }) => hasFinding(verdict, 'set-full', 'unexpected'),
    note: 'a read must not return an element that was never added, or whose add failed',
  },
  {
    applies: ({ verdict }) =>
      hasFinding(verdict, 'set-full', 'stale') && verdict.details?.staleReads === 'forbid',
    note: 'a stale read of a set is a violation; --stale-reads allow accepts it',
  },
  {
    applies: ({ verdict }) => Number(verdict.details?.lostOnSomeReplicas) > 0,
    note: 'every final read must contain every element, whereas Jepsen checks only the read that began last',
  },
  {
    applies: ({ verdict }) => hasFinding(verdict, 'total-queue', 'duplicated'),
    note: 'an element must not be dequeued twice; --delivery at-least-once accepts it',
  },
  {
    applies: ({ verdict }) => hasFinding(verdict, 'rw-register', 'garbage-read'),
    note: 'a read must return a value that was written; --init sets the initial value of the registers',
  },
];

/** Notes that help to interpret a verdict: the rules behind it, and the weaker checks. */
export function listVerdictNotes(noted: NotedVerdict): readonly string[] {
  const { verdict, format } = noted;
  if (verdict.valid === 'valid' && verdict.checker === 'bank' && noted.guessed === true) {
    return [
      'a stale read with the right total passes; to check linearizability, define a model and use --model',
    ];
  }
  if (verdict.valid !== 'invalid') return [];
  if (verdict.parts !== undefined) {
    return verdict.parts.flatMap((part) => listVerdictNotes({ ...noted, verdict: part }));
  }
  const rules = format.startsWith('jepsen') ? stricterRules : [];
  return [
    ...describeLevels(verdict),
    ...rules
      .filter((rule) => rule.applies(noted))
      .map(({ note }) => `stricter than Jepsen: ${note}`),
  ];
}

/** Returns a note if `--linearization` was given but a valid verdict has no linearization. */
export function explainMissingLinearization(verdict: Verdict): readonly string[] {
  if (verdict.valid !== 'valid' || listLinearizations(verdict).length > 0) return [];
  return ['--linearization has no effect: it needs the linearizable checker, without streaming'];
}

function describeLevels({ checker, details }: Verdict): readonly string[] {
  if (!['list-append', 'rw-register', 'isolation'].includes(checker)) return [];
  const levels = (details?.levels ?? {}) as JsonObject;
  const holding =
    checker === 'isolation'
      ? Object.keys(levels).filter((level) => levels[level] === true)
      : ((levels.hold ?? []) as readonly string[]);
  const example = holding.findLast((level) => !level.startsWith('strong-'));
  if (example === undefined) return [];
  return [
    `levels that hold: ${holding.join(', ')}; select the level that the system guarantees, for example with --consistency ${example}`,
  ];
}

function hasFinding({ checker, details }: Verdict, wanted: string, kind: string): boolean {
  return checker === wanted && Number((details?.[kind] as JsonObject | undefined)?.count) > 0;
}
