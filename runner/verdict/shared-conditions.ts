import {
  type Assessment,
  type Condition,
  met,
  notEstablished,
  requireEvidence,
  violated,
} from '../../core/verdict/decision.ts';
import type { JudgedVerdict } from '../findings/findings.ts';

// The conditions that several commands have. cli/contract.long.test.ts tests each of those
// commands against each kind of lost evidence.

/** An assessment with the verdicts of the checkers that decided it, if any did. */
export type CheckAssessment = Assessment & { readonly parts?: readonly JudgedVerdict[] };

/** Defines a condition that checkers decide. `check` returns null if there is nothing to report. */
export function defineCheck<Facts>(
  id: string,
  check: (facts: Facts) => JudgedVerdict | readonly JudgedVerdict[] | null,
): Condition<Facts, CheckAssessment> {
  return {
    id,
    assess(facts) {
      const parts = [check(facts) ?? []].flat();
      const invalid = parts.find(({ valid }) => valid === 'invalid');
      if (invalid !== undefined) return { ...violated(invalid.summary), parts };
      const unknown = parts.find(({ valid }) => valid !== 'valid');
      return { ...(unknown === undefined ? met : notEstablished(unknown.summary)), parts };
    },
  };
}

/** Takes the verdict on the nodes' exits, or null if there were none. */
export const noNodeCrashed: Condition<JudgedVerdict | null, CheckAssessment> = defineCheck(
  'no-node-crashed',
  (verdict) => verdict,
);

/** Takes the verdicts of `analyzeLogs`. */
export const logsShowNoBug: Condition<readonly JudgedVerdict[], CheckAssessment> = defineCheck(
  'logs-show-no-bug',
  (verdicts) => verdicts,
);

/** Takes the gaps that `readLogs` found. */
export const logsWereRead: Condition<readonly string[]> = requireEvidence(
  'logs-were-read',
  (gaps) => gaps,
);

/** How much of its work a command has done. */
export interface Completion {
  /** What is counted, in the singular: `run`, `case`, `round`. */
  readonly unit: string;
  readonly done: number;
  /** Absent if the command decides as it goes, or if a limit is a normal end. */
  readonly planned?: number | undefined;
  /** The name of the first unit that did not finish, if units have names. */
  readonly next?: string | undefined;
  readonly isInterrupted?: boolean | undefined;
  readonly harnessError?: string | undefined;
}

/** The work that a signal, an error or a lost record left out might have shown a violation. */
export const workFinished: Condition<Completion> = requireEvidence(
  'work-finished',
  ({ unit, done, planned, next, isInterrupted, harnessError }) => {
    const count = (units: number): string =>
      `${units.toLocaleString('en')} ${unit}${units === 1 ? '' : 's'}`;
    const progress =
      planned === undefined ? count(done) : `${done.toLocaleString('en')} of ${count(planned)}`;
    if (isInterrupted === true) return [`interrupted after ${progress}`];
    if (harnessError !== undefined) return [`aborted: ${harnessError}`];
    if (next !== undefined) return [`the ${next} ${unit} is not known to have finished`];
    return planned === undefined || done === planned ? [] : [`only ${progress} finished`];
  },
);
