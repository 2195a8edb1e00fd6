// A user who names a workload asks for its guarantee. But a campaign adds workloads by itself, and correct
// stores differ in what they promise of transactions, queues and locks. In such a workload, a violation
// that a weaker guarantee allows is therefore a doubt, which one declaration settles either way. The
// same holds in any run for the lease of a lock, if the client does not send it.
import type { History } from '../core/history/history.ts';
import { listFaultEvents } from '../core/history/read-history.ts';
import type { Plan } from '../core/run/run.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Workload } from '../core/workload/workload.ts';
import { toFlagName } from './options/accept.ts';
import { parseCheckerFlags } from './options/option-values.ts';

interface WeakerGuarantee {
  /** From the strongest to the weakest. */
  readonly values: readonly string[];
  /** Whether it allows nothing as long as nothing fails. */
  readonly needsFault?: true;
}

/** By checker option, the weaker guarantees that systems commonly give. */
export const weakerGuarantees: Readonly<Record<string, WeakerGuarantee>> = {
  consistency: { values: ['serializable', 'snapshot-isolation', 'read-committed'] },
  delivery: { values: ['at-most-once'], needsFault: true },
  fencing: { values: ['none'] },
  lease: { values: ['unknown'] },
  staleReads: { values: ['allow'] },
};

/** Wraps the checker of a finished run, so that it doubts what depends on the plan's undeclared options. */
export function doubtUndeclared(plan: Plan, workload: Workload, checker: Checker): Checker {
  const { undeclared = [] } = plan;
  if (undeclared.length === 0) return checker;
  return {
    ...checker,
    async check(history, context) {
      const verdict = await checker.check(history, context);
      if (verdict.valid !== 'invalid') return verdict;
      let undecided: string | undefined;
      for (const [option, value] of listCandidates(undeclared, history)) {
        const weakened = parseCheckerFlags({ [toFlagName(option)]: value });
        const checkerOptions = { ...plan.checkerOptions, ...weakened } as Plan['checkerOptions'];
        const weaker = workload.checker({ ...plan, ...(checkerOptions && { checkerOptions }) });
        const { valid } = await weaker.check(history, context);
        if (valid === 'unknown') undecided ??= `\`${option}: '${value}'\``;
        if (valid !== 'valid') continue;
        const summary = `${workload.name} holds only with \`${option}: '${value}'\`; declare that, or what the system does promise, in \`checkerOptions\`: ${verdict.summary}`;
        return { checker: verdict.checker, valid: 'unknown', summary };
      }
      if (undecided === undefined) return verdict;
      const summary = `${workload.name} may hold with ${undecided}, which could not be checked; declare what the system promises in \`checkerOptions\`: ${verdict.summary}`;
      return { checker: verdict.checker, valid: 'unknown', summary };
    },
  };
}

function listCandidates(
  options: readonly string[],
  history: History,
): (readonly [option: string, value: string])[] {
  return options.flatMap((option) => {
    const { values = [], needsFault = false } = weakerGuarantees[option] ?? {};
    return needsFault && listFaultEvents(history).length === 0
      ? []
      : values.map((value) => [option, value] as const);
  });
}
