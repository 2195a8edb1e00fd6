// Turns the verdict of a checker into findings, and says which finding a result is about.
import type { Evidence } from '../core/verdict/evidence.ts';
import type { Finding } from '../core/verdict/finding.ts';
import { statements } from '../core/verdict/signatures.ts';
import { type Verdict, findDecidingPart, getEvidence } from '../core/verdict/verdict.ts';
import { findWorstViolation, listViolations } from './evidence/violations.ts';
import { classifyMessage, classifyRule } from './failure-kind.ts';

/** The results of a run, or those of a history, which have only a verdict. */
export interface Checked {
  readonly verdict: Verdict;
  readonly findings?: readonly Finding[] | undefined;
}

/** Lists the findings that are violations. The headline, the witness and the story are about the first. */
export function listViolationFindings({ verdict, findings }: Checked): readonly Finding[] {
  return findings?.filter(({ status }) => status === 'violation') ?? listAnomalies(verdict);
}

/** Returns the finding that an invalid result is about, or undefined for another result. */
export function getLeadingFinding(results: Checked): Finding | undefined {
  return results.verdict.valid === 'invalid' ? listViolationFindings(results)[0] : undefined;
}

/** Lists one finding for each invalid part of a checker's verdict. */
export function listAnomalies(verdict: Verdict): Finding[] {
  if (verdict.valid !== 'invalid') return [];
  return listInvalidParts(verdict).map((part, at) => {
    const { checker, summary } = part;
    const atNs = findFailureNs(getEvidence(findDecidingPart(part) ?? part));
    return {
      kind: 'anomaly',
      signature: getFailureSignature(part) ?? checker,
      checker,
      summary,
      ...(at === 0 && part !== verdict && { headline: verdict.summary }),
      ...(atNs !== undefined && { atNs }),
      evidence: getEvidence(part),
      status: 'violation',
    };
  });
}

/** Descends to the invalid parts, but not below a verdict that has the evidence itself. */
export function listInvalidParts(verdict: Verdict): Verdict[] {
  const invalid = verdict.parts?.filter(({ valid }) => valid === 'invalid') ?? [];
  const own = listViolations({ ...verdict, parts: [] });
  const hasEvidence = findWorstViolation(verdict, own) !== undefined;
  return invalid.length === 0 || hasEvidence ? [verdict] : invalid.flatMap(listInvalidParts);
}

/** Returns a violation in the form of its checker's verdict, with the counts of that verdict if the run has it. */
export function toVerdict(finding: Finding, whole: Verdict): Verdict {
  const { kind, signature, checker, summary, headline = summary, evidence } = finding;
  const own = listInvalidParts(whole).find((part) => getFailureSignature(part) === signature);
  return {
    ...own,
    checker,
    valid: 'invalid',
    summary: kind === 'anomaly' ? summary : headline,
    evidence,
  };
}

/**
 * Returns the signature of an invalid verdict, or null for another. It omits the anomaly's name, because
 * the same bug shows as a stale read or as a lost write depending on the operations that happen to follow.
 */
export function getFailureSignature(verdict: Verdict): string | null {
  const deciding = findDecidingPart(verdict);
  if (deciding === null) return null;
  const evidence = getEvidence(deciding);
  return evidence.signature ?? formatSignature(deciding, evidence);
}

function formatSignature({ checker, summary }: Verdict, evidence: Evidence): string {
  switch (evidence.kind) {
    case 'counterexamples':
      return `${checker} ${evidence.model}`;
    case 'cycles':
    case 'examples':
      return `${checker}: ${evidence.worstKind ?? statements.noOrder}`;
    case 'invariants':
      return `${checker}: ${evidence.violations[0]?.invariant}`;
    case 'script':
      return `${checker}: ${evidence.rule}`;
    case 'custom':
      // This sentence is the user's.
      return `${checker}: ${evidence.rule ?? classifyRule(summary)}`;
    case 'statement':
      return `${checker}: ${classifyMessage(evidence.wording ?? statements.violation)}`;
    // These belong to judged findings, which have signatures of their own.
    case 'crashes':
    case 'exceptions':
    case 'reports':
      return `${checker}: ${statements.violation}`;
  }
}

/** Returns when the first failure of the worst kind was complete, if the evidence says so. */
function findFailureNs(evidence: Evidence): number | undefined {
  const endsNs = listEndsNs(evidence);
  return endsNs.length === 0 ? undefined : Math.min(...endsNs);
}

function listEndsNs(evidence: Evidence): number[] {
  if (evidence.kind === 'invariants')
    return evidence.violations.slice(0, 1).map(({ timeNs }) => timeNs);
  if (evidence.kind === 'counterexamples')
    return evidence.failures.map(({ window }) => window.toNs);
  if (evidence.kind !== 'cycles') return [];
  return evidence.cycles
    .filter(({ anomaly }) => anomaly === evidence.worstKind)
    .map(({ transactions }) =>
      Math.max(...transactions.map(({ callNs, returnNs }) => returnNs ?? callNs)),
    );
}
