import type { LinearizabilityFailure } from '../../../core/verdict/evidence.ts';
import type { JsonObject } from '../../../core/json.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import type { Model } from '../../models/model.ts';
import {
  type LinearizabilityEvidence,
  describeUnexplained,
  toEvidence,
  validSummary,
} from '../evidence.ts';
import type { LivePartitions } from './live-partitions.ts';
import type { StreamBudget } from './partition-checker.ts';

/** Builds the verdicts of a streaming check. */
export interface StreamVerdicts {
  invalid(failure: LinearizabilityFailure): Verdict;
  /** An invalid verdict whose counterexample could not be computed. */
  unexplained(key: string | null, reason: string): Verdict;
  unknown(why: string): Verdict;
  valid(): Verdict;
}

const nothingKept =
  'no order of the operations is shown, because the history was checked event by event and not kept';

/** Creates the builder of a streaming check's verdicts. */
export function createStreamVerdicts(
  model: Model,
  parts: LivePartitions,
  budget: StreamBudget,
): StreamVerdicts {
  const evidence = (failures: readonly LinearizabilityFailure[]): LinearizabilityEvidence => {
    const tooHard = parts.busy().filter(({ checker }) => checker.outcome === 'too-hard');
    return {
      failures,
      partitions: parts.count(),
      operations: parts.operations(),
      steps: budget.stepsTaken,
      unknownKeys: tooHard.map(({ key }) => key ?? 'the whole history'),
      algorithms: { stream: parts.count() },
    };
  };
  const verdict = (
    valid: Verdict['valid'],
    summary: string,
    details: LinearizabilityEvidence,
  ): Verdict => {
    return {
      checker: 'linearizable',
      valid,
      summary,
      details: details as unknown as JsonObject,
      evidence: toEvidence(details),
    };
  };
  return {
    invalid: (failure) =>
      verdict('invalid', `not linearizable: ${failure.summary}`, {
        ...evidence([failure]),
        problems: [nothingKept],
      }),
    unexplained(key, reason) {
      const problem = describeUnexplained(key, reason);
      return verdict('invalid', `not linearizable: ${problem}`, {
        ...evidence([]),
        problems: [problem],
      });
    },
    unknown: (why) => verdict('unknown', why, evidence([])),
    valid: () => {
      const details = evidence([]);
      return verdict('valid', validSummary(model, details), details);
    },
  };
}
