import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Evidence } from '../../core/verdict/evidence.ts';
import {
  type Finding,
  type JudgedObservation,
  type Judgment,
  formatFinding,
} from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Validity, Verdict } from '../../core/verdict/verdict.ts';
import { listAnomalies } from '../../diagnosis/findings.ts';
import { judge } from './judge.ts';

/** The verdict of a check that has had its own observations judged. */
export interface JudgedVerdict extends Verdict {
  readonly findings?: readonly JudgedObservation[];
}

const statuses: readonly Judgment['status'][] = ['violation', 'doubt', 'excused'];
const validities: Readonly<Record<Judgment['status'], Validity>> = {
  violation: 'invalid',
  doubt: 'unknown',
  excused: 'valid',
};
const statement: Evidence = { kind: 'statement' };

/** Puts violations first and excused findings last, and otherwise keeps the order. */
export function sortByStatus<Judged extends Judgment>(all: readonly Judged[]): Judged[] {
  return statuses.flatMap((status) => all.filter((each) => each.status === status));
}

/** Creates the verdict of the worst finding. Returns null if there is none. */
export function summarizeFindings(
  checker: string,
  findings: readonly JudgedObservation[],
  details: JsonObject = {},
): JudgedVerdict | null {
  const [worst] = sortByStatus(findings);
  if (worst === undefined) return null;
  const { status, signature, headline = formatFinding(worst), evidence = statement } = worst;
  const summary = status === 'violation' ? headline : formatFinding(worst);
  const verdict = { checker, valid: validities[status], summary, details };
  return { ...attachEvidence(verdict, { ...evidence, signature }), findings };
}

/** Lists the findings of a verdict. A checker's own result is one too, unless it is plainly valid. */
export function listFindings(verdict: JudgedVerdict): readonly Finding[] {
  const { checker, valid, summary, findings } = verdict;
  if (findings !== undefined) return findings.map((each) => completeFinding(checker, each));
  if (valid === 'invalid') return listAnomalies(verdict);
  const seen =
    valid === 'valid'
      ? listMismatches(verdict)
      : [reportMissingEvidence(signatures.undecidedCheck(checker), summary)];
  return seen.map((each) => completeFinding(checker, each));
}

/** Adds to an observation what every finding has. */
export function completeFinding(checker: string, seen: JudgedObservation): Finding {
  return { checker, evidence: statement, ...seen };
}

/** Creates the finding for a check that gave up, or for evidence that was not collected. */
export function reportMissingEvidence(signature: string, summary: string): JudgedObservation {
  const seen = { kind: 'incomplete-check', signature, summary } as const;
  return { ...seen, ...judge(seen) };
}

function listMismatches({ details, parts = [] }: Verdict): JudgedObservation[] {
  if (typeof details?.caveat !== 'string') return parts.flatMap(listMismatches);
  const signature = signatures.falseMismatch;
  const seen = { kind: 'false-mismatch', signature, summary: details.caveat } as const;
  return [{ ...seen, ...judge(seen) }];
}

/**
 * Keeps one finding for each signature, with the number of all that have it, and sorts them by
 * status. It keeps the first of the worst, so that an excused crash cannot hide a violation with
 * the same signature.
 */
export function mergeFindings(findings: readonly Finding[]): Finding[] {
  const groups = Map.groupBy(sortByStatus(findings), ({ signature }) => signature);
  return [...groups.values()].map((group) => {
    const [first] = group as [Finding];
    return group.length === 1 ? first : { ...first, count: group.length };
  });
}
