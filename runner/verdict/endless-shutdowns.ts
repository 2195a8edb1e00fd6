import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';

/** Returns the verdict on the simulated processes that did not end after SIGTERM, or null if all did. */
export function checkShutdowns(
  incarnations: readonly IncarnationSpan[] = [],
): JudgedVerdict | null {
  const findings = incarnations.flatMap(
    ({ node, endNs, endlessShutdown }): JudgedObservation | [] => {
      if (endlessShutdown === undefined) return [];
      const { waitedMs, log } = endlessShutdown;
      const atNs = endNs - waitedMs * 1e6;
      return {
        kind: 'outage',
        signature: signatures.endlessShutdown,
        summary: `${node} got SIGTERM at ${(atNs / 1e9).toFixed(3)} s and had not ended ${waitedMs / 1000} s later, although no other fault was active and dtest had closed its clients' connections`,
        node,
        atNs,
        log,
        ...judge({ kind: 'endless-shutdown' }),
      };
    },
  );
  return summarizeFindings('shutdowns', findings);
}
