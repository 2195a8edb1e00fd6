import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome, RawExchange } from '../../core/history/event.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { abbreviate } from '../../systems/custom/abbreviate.ts';
import { getLongResponse } from '../../systems/custom/raw-exchange.ts';

/** One check of `dtest try` and its result. */
export interface TryCheck {
  /** The action, such as `write 1, then read`. */
  readonly did: string;
  /** The workload whose operations it tried on one node, if any. */
  readonly workload?: string;
  /** The actual result. */
  readonly came: string;
  /** The expected result. */
  readonly expected: string;
  /** `unclear`: the result is inconclusive. `skipped`: the check cannot run here. */
  readonly result: 'good' | 'wrong' | 'unclear' | 'skipped';
  /** Set if a run can follow although the check is `wrong`, because the service's behavior may be the cause. */
  readonly concernsService?: boolean;
  /** What else dtest observed or tried. It names a cause only if that is established. */
  readonly next?: string;
  /** The `--nemesis` to use if the default faults cannot be injected or would prove nothing. */
  readonly nemesis?: string;
  /** The requests and responses behind a result that is not good, with secrets masked. */
  readonly exchanges?: readonly Exchange[];
  /** A change to the system file that dtest has tried, and with which the check passed. */
  readonly change?: Change;
  /** The changes to other fields that belong to `change`. */
  readonly furtherChanges?: readonly FieldChange[];
  /** Set if the change also leaves something untested. `--apply` writes neither it nor the changes that were tried with it. */
  readonly weakensTest?: true;
  /** Set if the change was written to the file. The check then no longer counts as failed. */
  readonly isApplied?: true;
  /** The consecutive lines of the system file that these changes replace, after the earlier edits. */
  readonly edit?: {
    readonly file: string;
    readonly line: number;
    readonly before: string;
    readonly after: string;
  };
}

/** A request and its response. */
export interface Exchange extends RawExchange {
  /** Absent if the request went to several nodes in turn. */
  readonly node?: string;
}

/** A new path after `->` (empty to remove it) or a new condition such as `absent: 404` for the request of an operation; or the code of a field. */
export type Change =
  | { readonly op: string; readonly answer: string; readonly condition?: string }
  | { readonly op: string; readonly condition: string }
  | FieldChange;

/** A new value for a field of a system definition. */
export interface FieldChange {
  readonly field: string;
  /** The path of the field's object, such as `['roles', 'db']`. Default: the definition itself. */
  readonly within?: readonly string[];
  /** Its code, or empty to remove the field. */
  readonly value: string;
}

/** Lists the checks whose changes `--apply` may write: those before the first that weakens the test. */
export function listApplicable(checks: readonly TryCheck[]): readonly TryCheck[] {
  const end = checks.findIndex(({ weakensTest }) => weakensTest === true);
  return end < 0 ? checks : checks.slice(0, end);
}

/** What to say in place of a guess. */
export const unknownCause = 'dtest does not know the cause';

const maxQuoteLength = 300;
const maxExchangeLength = 1500;

/** Returns the response, or of a long one the lines that may state its result. */
export function quoteResponse(outcome: Outcome, maxLength = maxQuoteLength): string | undefined {
  const text = getLongResponse(outcome);
  return text === undefined ? undefined : abbreviate(text, maxLength);
}

/** Returns the exchange of an outcome, or none if the client does not record it. */
export function toExchanges(node: Node | null, outcome: Outcome): readonly Exchange[] {
  if (outcome.raw === undefined) return [];
  const response = quoteResponse(outcome, maxExchangeLength);
  const raw = response === undefined ? outcome.raw : { ...outcome.raw, response };
  return [node === null ? raw : { node: node.id, ...raw }];
}

const validities: Readonly<Record<TryCheck['result'], Validity>> = {
  good: 'valid',
  skipped: 'valid',
  unclear: 'unknown',
  wrong: 'invalid',
};

/** Maps the result of one check of `dtest try` to valid, invalid or unknown. */
export function getCheckValidity({ result, isApplied }: TryCheck): Validity {
  return isApplied === true ? 'valid' : validities[result];
}
