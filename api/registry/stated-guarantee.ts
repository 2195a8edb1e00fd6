import type { Checker } from '../../core/checker.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Workload } from '../../core/workload.ts';
import { formatCheckerFlags } from '../check/option-values.ts';

/** Wraps a workload so that its verdicts name the consistency guarantee that was checked. */
export function withStatedGuarantee(workload: Workload): Workload {
  return {
    ...workload,
    checker(options): Checker {
      const checker = workload.checker(options);
      const guarantee = describeGuarantee(options.checkerOptions ?? {});
      if (guarantee === '') return checker;
      return {
        ...checker,
        async check(history, context) {
          const verdict = await checker.check(history, context);
          return { ...verdict, summary: `${verdict.summary} (guarantee checked: ${guarantee})` };
        },
      };
    },
  };
}

function describeGuarantee(options: JsonObject): string {
  return formatCheckerFlags(options)
    .filter(([flag]) => flag !== 'algorithm')
    .map(([flag, text]) =>
      flag === 'stale-reads' && text === 'allow'
        ? 'stale reads allowed, no lost writes'
        : `${flag} ${text}`,
    )
    .join(', ');
}
