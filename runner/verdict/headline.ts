// Writes the one sentence about a run. It comes last, and nothing reads it.
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Diagnosis } from '../../diagnosis/diagnose.ts';
import { isOfHistory } from '../../diagnosis/precedence.ts';
import type { Execution } from '../execution.ts';
import { describeDivergence } from './divergence.ts';

/** What a headline is derived from. */
export interface HeadlineFacts extends Diagnosis {
  readonly verdict: Verdict;
  readonly historyVerdict: Verdict;
  /** Whether the history is the first reason for an unknown verdict. */
  readonly isHistoryUndecided: boolean;
  readonly execution: Execution;
}

export function formatHeadline(facts: HeadlineFacts): string {
  switch (facts.verdict.valid) {
    case 'valid':
      return describeValidRun(facts);
    case 'unknown':
      return mentionOutside(describeUnknownRun(facts), facts.execution);
    case 'invalid':
      return describeInvalidRun(facts);
  }
}

/** A reader of this one line must not miss that the run has ended early. */
function describeValidRun(facts: HeadlineFacts): string {
  const { cutShort, outOfMemory } = facts.execution;
  return joinClauses(facts.historyVerdict.summary, outOfMemory, cutShort, describeSettling(facts));
}

/** A lack of evidence may be due to an early end. */
function describeUnknownRun(facts: HeadlineFacts): string {
  const { verdict, execution, isHistoryUndecided } = facts;
  const settling = isHistoryUndecided ? describeSettling(facts) : null;
  return joinClauses(verdict.summary, execution.outOfMemory, settling);
}

function describeInvalidRun(facts: HeadlineFacts): string {
  const { verdict, findings, origin, execution } = facts;
  const [leading] = findings;
  const clauses =
    leading !== undefined && isOfHistory(leading)
      ? [describeDivergence(execution.history), describeSettling(facts)]
      : [];
  const problem = mentionOutside(joinClauses(verdict.summary, ...clauses), execution);
  if (origin === undefined) return problem;
  // The runner and the workload `leader` both see a lasting split brain, and report it under one name.
  const isSeenTwice =
    origin.kind === 'anomaly' &&
    origin.checker === leading?.checker &&
    origin.signature !== leading.signature;
  return isSeenTwice ? origin.summary : `${origin.summary}; later, ${problem}`;
}

/** Says first if the run has had faults that the system does not claim to survive. */
function mentionOutside(problem: string, { outside }: Execution): string {
  return outside.length === 0 ? problem : `outside assumptions (${outside.join(', ')}): ${problem}`;
}

/** Says how the wait for convergence ended. */
function describeSettling({
  historyVerdict,
  execution: { settling },
}: HeadlineFacts): string | null {
  if (settling === undefined) return null;
  const { outcome, afterMs, polls, isStrict } = settling;
  if (isStrict === true && outcome === 'timed-out') return null;
  if (outcome === 'abandoned' || (outcome === 'converged') !== (historyVerdict.valid === 'valid'))
    return null;
  const after = `${(afterMs / 1000).toFixed(afterMs < 1000 ? 2 : 1)} s after the workload ended`;
  switch (outcome) {
    case 'converged':
      return `converged ${polls === 1 ? 'at once' : after}`;
    case 'timed-out':
      return 'still so at the deadline (--settle)';
    case 'interrupted':
      return `the wait for convergence was interrupted ${after}`;
  }
}

function joinClauses(...clauses: readonly (string | null | undefined)[]): string {
  return clauses.filter((clause) => typeof clause === 'string').join('; ');
}
