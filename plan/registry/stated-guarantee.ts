import { type FinalEvidence, collectFinalEvidence } from '../../checkers/final-evidence.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { stateGuarantee } from '../../core/verdict/guarantee.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Workload, WorkloadOptions } from '../../core/workload/workload.ts';
import { formatCheckerFlags } from '../options/option-values.ts';

/** Wraps a workload so that its verdicts name the guarantee that was checked, and the evidence for it. */
export function withStatedGuarantee(workload: Workload): Workload {
  return {
    ...workload,
    checker(options): Checker {
      const checker = workload.checker(options);
      const guarantee = describeGuarantee(workload, options);
      const { checkerSpec } = workload;
      if (guarantee === '' && checkerSpec === undefined) return checker;
      return {
        ...checker,
        async check(history, context) {
          let verdict = await checker.check(history, context);
          if (verdict.valid === 'valid') {
            const evidence = collectFinalEvidence(
              history,
              checkerSpec,
              options.checkerOptions?.init,
            );
            if (evidence !== null) verdict = stateEvidence(verdict, evidence);
          }
          return guarantee === '' ? verdict : stateGuarantee(verdict, guarantee);
        },
      };
    },
  };
}

function stateEvidence(verdict: Verdict, evidence: FinalEvidence): Verdict {
  const { aroundFaults, faults, coveredFaults } = evidence;
  const details = { ...verdict.details, verifiedUpdates: { ...evidence } };
  if (faults === 0) return { ...verdict, details };
  const updates = aroundFaults === 1 ? '1 update' : `${aroundFaults} updates`;
  const all = faults === 1 ? 'the fault' : `the ${faults} faults`;
  const covered = coveredFaults === faults ? all : `${coveredFaults} of ${all}`;
  const statement =
    aroundFaults === 0
      ? 'no update made near a fault could be read back'
      : `final reads confirmed ${updates} made near ${covered}`;
  return { ...verdict, summary: `${verdict.summary}; ${statement}`, details };
}

/** These flags say how to check, not what. */
const methodFlags = ['algorithm', 'settle'];
/** These flags select among the guarantees that have a name. */
const selectingFlags = ['stale-reads', 'delivery', 'fencing', 'scans'];

function describeGuarantee(workload: Workload, options: WorkloadOptions): string {
  const name = workload.guarantee?.(options).name;
  const omitted = name === undefined ? methodFlags : [...methodFlags, ...selectingFlags];
  const flags = formatCheckerFlags(options.checkerOptions ?? {})
    .filter(([flag]) => !omitted.includes(flag))
    .map(([flag, text]) => `${flag} ${text}`);
  return [...(name === undefined ? [] : [name]), ...flags].join(', ');
}
