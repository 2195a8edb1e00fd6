import type { JudgedObservation } from '../../core/verdict/finding.ts';
import type { Execution } from '../execution.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type { Circumstances } from '../findings/observation.ts';
import { classifyException } from '../../diagnosis/failure-kind.ts';

export const exceptionsChecker = 'exceptions';

/** Reports the exceptions of a simulated protocol, even if the cluster continued without that node. */
export function checkExceptions(
  { thrown = [], originNs = 0 }: Pick<Execution, 'thrown' | 'originNs'>,
  circumstances: Circumstances,
): JudgedVerdict | null {
  const findings = thrown.map(({ node, stack, input, clockNs = Infinity }): JudgedObservation => ({
    kind: 'crash',
    node,
    signature: classifyException(stack),
    summary: `${node} threw ${stack.split('\n')[0] ?? ''}`,
    ...(Number.isFinite(clockNs) && { atNs: Math.max(0, clockNs - originNs) }),
    evidence: { kind: 'exceptions', thrown: [{ node, stack, input }] },
    ...judge({ kind: 'exception', atNs: clockNs - originNs }, circumstances),
  }));
  return summarizeFindings(exceptionsChecker, findings);
}
