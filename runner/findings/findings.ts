import { type Judgment, type RunFinding, formatFinding } from '../../core/verdict/finding.ts';
import type { JsonObject } from '../../core/json.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Validity, Verdict } from '../../core/verdict/verdict.ts';
import { classifyFailure, classifyReason } from '../../diagnosis/failure-kind.ts';
import { judge } from './judge.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import type { Evidence } from '../../core/verdict/evidence.ts';

/** The verdict of a check that has had its own observations judged. */
export interface JudgedVerdict extends Verdict {
  readonly findings?: readonly RunFinding[];
}

const statuses: readonly Judgment['status'][] = ['violation', 'doubt', 'excused'];
const validities: Readonly<Record<Judgment['status'], Validity>> = {
  violation: 'invalid',
  doubt: 'unknown',
  excused: 'valid',
};

/** Puts violations first and excused findings last, and otherwise keeps the order. */
export function sortByStatus<Judged extends Judgment>(all: readonly Judged[]): Judged[] {
  return statuses.flatMap((status) => all.filter((each) => each.status === status));
}

/** Creates the verdict of the worst finding, which `evidence` is about. Returns null if there is none. */
export function summarizeFindings(
  checker: string,
  findings: readonly RunFinding[],
  evidence: Evidence = { kind: 'statement' },
  details: JsonObject = {},
): JudgedVerdict | null {
  const [worst] = sortByStatus(findings);
  if (worst === undefined) return null;
  const verdict = { checker, valid: validities[worst.status], summary: formatFinding(worst) };
  return {
    ...attachEvidence({ ...verdict, details }, { ...evidence, cause: worst.cause }),
    findings,
  };
}

/** Lists the findings of a verdict. A checker's own result is one too, unless it is plainly valid. */
export function listFindings(verdict: JudgedVerdict): readonly RunFinding[] {
  if (verdict.findings !== undefined) return verdict.findings;
  const failure = classifyFailure(verdict);
  if (failure !== null) {
    const seen = { kind: 'anomaly', cause: failure.signature, summary: verdict.summary } as const;
    return [{ ...seen, ...(failure.atNs !== null && { atNs: failure.atNs }), ...judge(seen) }];
  }
  return verdict.valid === 'valid'
    ? listMismatches(verdict)
    : [reportMissingEvidence(verdict.summary)];
}

/** Creates the finding for a check that gave up, or for evidence that was not collected. */
export function reportMissingEvidence(summary: string): RunFinding {
  const seen = { kind: 'incomplete-check', cause: classifyReason(summary), summary } as const;
  return { ...seen, ...judge(seen) };
}

function listMismatches({ details, parts = [] }: Verdict): RunFinding[] {
  if (typeof details?.caveat !== 'string') return parts.flatMap(listMismatches);
  const cause = signatures.falseMismatch;
  const seen = { kind: 'false-mismatch', cause, summary: details.caveat } as const;
  return [{ ...seen, ...judge(seen) }];
}

/**
 * Keeps one finding for each cause, with the number of all that have this cause, and sorts them by
 * status. It keeps the first of the worst, so that an excused crash cannot hide a violation with
 * the same cause.
 */
export function mergeFindings(findings: readonly RunFinding[]): RunFinding[] {
  const groups = Map.groupBy(sortByStatus(findings), ({ cause }) => cause);
  return [...groups.values()].map((group) => {
    const [first] = group as [RunFinding];
    return group.length === 1 ? first : { ...first, count: group.length };
  });
}
