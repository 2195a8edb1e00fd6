// Gives a verdict its evidence. `details` has it too, for the programs that read `--json`.
import type { JsonObject } from '../json.ts';
import type { Evidence } from './evidence.ts';
import type { Verdict } from './verdict.ts';

/** Returns the verdict with this evidence, in place of any that it had. Its other details remain. */
export function attachEvidence(verdict: Verdict, evidence: Evidence): Verdict {
  const { groups, anomaly } = evidence;
  const stored = omitUndefined({ ...groups, ...formatFields(evidence), anomaly });
  const details = { ...verdict.details, ...stored };
  const hasDetails = Object.keys(details).length > 0;
  return { ...verdict, ...(hasDetails && { details }), evidence };
}

function formatFields(evidence: Evidence): object {
  switch (evidence.kind) {
    case 'counterexamples':
      return { failures: evidence.failures };
    case 'cycles':
    case 'examples':
      return { cycles: evidence.cycles, worstKind: evidence.worstKind };
    case 'invariants':
      return { breaches: evidence.violations };
    case 'crashes': {
      const { crashes, site } = evidence;
      // The stored time of a crash before the workload is 0.
      const atNs = site.atNs === undefined ? undefined : Math.max(0, site.atNs);
      return { crashes, witness: omitUndefined({ ...site, atNs }) };
    }
    case 'exceptions':
      return { thrown: evidence.thrown };
    case 'reports':
      return { reports: evidence.reports, advice: evidence.advice, witness: evidence.site };
    case 'script': {
      const { rule, site, reproduction, script } = evidence;
      return { rule, witness: site, ...reproduction, script };
    }
    case 'custom':
      return { isCustom: true, rule: evidence.rule, evidence: evidence.data };
    case 'statement':
      return { witness: evidence.site, cycles: evidence.cycles };
  }
}

function omitUndefined(fields: object): JsonObject {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
