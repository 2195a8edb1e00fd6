import { type Unrecognized, describeUnrecognized } from '../mapping/input-report.ts';
import type { JsonObject } from '../../core/json.ts';
import type { ReadDiagnostics, CheckOutcome } from './check-request.ts';

/**
 * Returns an `unknown` result if parts of the history were not recognized, and otherwise null.
 */
export function rejectUnrecognized(
  { unrecognized, notes }: ReadDiagnostics,
  operations: number,
): CheckOutcome | null {
  // A stream may be read twice.
  const problems = new Map(unrecognized.map((each) => [describeUnrecognized(each), each]));
  const [summary, ...others] = problems.keys();
  if (summary === undefined) return null;
  const details = {
    unrecognized: [...problems.values()].map((each) => ({ ...publishProblem(each, []) })),
  };
  return {
    chosen: null,
    verdict: { checker: 'input', valid: 'unknown', summary, details },
    operations,
    notes: [...others, ...new Set(notes)],
  };
}

/** Whether nothing that was not recognized can have caused a violation. */
export function areContained({ unrecognized }: ReadDiagnostics): boolean {
  return unrecognized.every(({ isContained = false }) => isContained);
}

/** The notes of a violation that was found in spite of unrecognized input. */
export function describeContained({ unrecognized }: ReadDiagnostics): readonly string[] {
  return unrecognized.map(
    (each) => `${describeUnrecognized(each)}; the violation does not depend on it`,
  );
}

/** A problem as `--json` shows it. */
export interface PublishedProblem {
  readonly field: string;
  /** The first line that shows the problem. */
  readonly line?: number;
  readonly problem: string;
  /** Alternative flags, each of which resolves the problem. */
  readonly options: readonly string[];
}

export function publishProblem(
  { field, line, problem }: Unrecognized,
  options: readonly string[],
): PublishedProblem {
  return { field, ...(line === undefined ? {} : { line }), problem, options };
}

/** Adds the flags that resolve all problems to a result of `rejectUnrecognized`. */
export function addAdvice(outcome: CheckOutcome, advice: readonly string[]): CheckOutcome {
  const { verdict } = outcome;
  const options = advice.length === 0 ? [] : [advice.join(' ')];
  const problems = (verdict.details?.unrecognized ?? []) as readonly JsonObject[];
  const details = { unrecognized: problems.map((each) => ({ ...each, options })), advice };
  // The problem that the advice names comes first.
  const described = [verdict.summary, ...outcome.notes];
  const at = Math.max(
    0,
    problems.findIndex(({ field }) => advice[0]?.endsWith(`=${field as string}`)),
  );
  const summary = [described[at], ...options].join('; use ');
  return {
    ...outcome,
    notes: described.toSpliced(at, 1),
    verdict: { ...verdict, summary, details },
  };
}
