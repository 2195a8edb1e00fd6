import type { Checker } from '../../core/checker.ts';
import { stateGuarantee } from '../../core/guarantee.ts';
import type { Workload, WorkloadOptions } from '../../core/workload.ts';
import { formatCheckerFlags } from '../options/option-values.ts';

/** Wraps a workload so that its verdicts name the guarantee that was checked. */
export function withStatedGuarantee(workload: Workload): Workload {
  return {
    ...workload,
    checker(options): Checker {
      const checker = workload.checker(options);
      const guarantee = describeGuarantee(workload, options);
      if (guarantee === '') return checker;
      return {
        ...checker,
        check: async (history, context) =>
          stateGuarantee(await checker.check(history, context), guarantee),
      };
    },
  };
}

/** These flags say how to check, not what. */
const methodFlags = ['algorithm', 'settle'];
/** These flags select among the guarantees that have a name. */
const selectingFlags = ['stale-reads', 'delivery', 'fencing'];

function describeGuarantee(workload: Workload, options: WorkloadOptions): string {
  const name = workload.guarantee?.(options).name;
  const omitted = name === undefined ? methodFlags : [...methodFlags, ...selectingFlags];
  const flags = formatCheckerFlags(options.checkerOptions ?? {})
    .filter(([flag]) => !omitted.includes(flag))
    .map(([flag, text]) => `${flag} ${text}`);
  return [...(name === undefined ? [] : [name]), ...flags].join(', ');
}
