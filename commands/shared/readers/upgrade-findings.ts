// Gives results of formats 1 and 2 the findings of format 3. Their evidence was only in the `details` of the
// verdict, whose first invalid part was the subject, and the ID of a violation was the position of its part.
import type { Results, RunWarning } from '../../../core/run/run.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import type { Evidence } from '../../../core/verdict/evidence.ts';
import {
  type Finding,
  type RunFinding,
  formatFinding,
  toRunFinding,
} from '../../../core/verdict/finding.ts';
import { type Verdict, getEvidence, hasPart } from '../../../core/verdict/verdict.ts';
import { listViolations, selectViolation } from '../../../diagnosis/evidence/violations.ts';
import { formatViolationId } from '../../../diagnosis/evidence/witness.ts';
import {
  getFailureSignature,
  listAnomalies,
  listInvalidParts,
} from '../../../diagnosis/findings.ts';

/** The verdict must already have its evidence. */
export function upgradeFindings(results: Results): Results {
  const { verdict, causes, warnings } = results;
  const stored = (results.findings ?? []).map(completeFinding);
  const parts = verdict.valid === 'invalid' ? listInvalidParts(verdict) : [];
  const ofParts = parts.flatMap((part, at) => findFindingOf(part, stored, verdict, at === 0) ?? []);
  const others = stored.filter((each) =>
    ofParts.every(({ signature }) => signature !== each.signature),
  );
  const findings = [...ofParts, ...others].map(toRunFinding);
  return {
    ...results,
    ...(findings.length > 0 && { findings }),
    ...(warnings && { warnings: warnings.map((each) => addSignature(each, findings)) }),
    ...(causes && { causes: causes.map((cause) => upgradeId(cause, parts, findings)) }),
  };
}

/** An excused finding is a warning too. */
function addSignature(warning: RunWarning, findings: readonly Finding[]): RunWarning {
  const { signature } = findings.find((each) => formatFinding(each) === warning.summary) ?? {};
  return signature === undefined ? warning : { ...warning, signature };
}

/** The findings left out a part that only repeats another, such as the log line of a crash. */
function findFindingOf(
  part: Verdict,
  stored: readonly Finding[],
  verdict: Verdict,
  isSubject: boolean,
): Finding | undefined {
  const { checker, summary } = part;
  const evidence = getEvidence(part);
  const judged = stored.find(
    ({ kind, signature, status }) =>
      kind !== 'anomaly' && signature === evidence.signature && status === 'violation',
  );
  if (judged !== undefined) return { ...judged, checker, evidence, headline: summary };
  const check = verdict.parts?.find((each) => hasPart(each, part)) ?? verdict;
  const isListed =
    stored.length === 0 || stored.some(({ signature }) => signature === getFailureSignature(check));
  return isSubject || (isListed && part.details?.findingCause === undefined)
    ? listAnomalies(part)[0]
    : undefined;
}

/** The verdicts on crashes and on logs had the evidence of only their first finding. */
function completeFinding(stored: RunFinding): Finding {
  const { kind, cause: signature, summary, node, atNs, log = [], stack, report } = stored;
  const complete = (checker: string, evidence: Evidence): Finding => ({
    ...stored,
    signature,
    checker,
    evidence,
  });
  if (kind === 'crash') {
    const crash = { lastMessage: '', summary, log, atNs: atNs ?? null, ...(stack && { stack }) };
    const site = { anomaly: 'node crash', node, atNs };
    const finding = complete('crashes', { kind: 'crashes', crashes: [crash], site });
    return { ...finding, headline: `node crash: ${summary}` };
  }
  if (kind === 'outage') return complete('liveness', { kind: 'statement' });
  const site = { anomaly: report?.kind, node, atNs };
  return complete(report === undefined ? checkers[kind] : 'detectors', { kind: 'statement', site });
}

const checkers: Readonly<Record<Exclude<Finding['kind'], 'crash' | 'outage'>, string>> = {
  anomaly: 'log-patterns',
  'logged-failure': 'log-patterns',
  'two-leaders': 'leader-reports',
  'diverged-replicas': 'leader-reports',
  'false-mismatch': 'linearizable',
  'unparsed-read': 'responses',
  'incomplete-check': 'vacuity',
};

/** The earliest causes had no ID, and are recognized by their sentences. */
function upgradeId(cause: Cause, parts: readonly Verdict[], findings: readonly Finding[]): Cause {
  const { id, follows, summary } = cause.violation;
  const known = [
    ...parts.flatMap(listFormerIds),
    ...findings.map(({ signature, summary: text }) => ({ former: signature, id: signature, text })),
  ];
  const find = (former: string): string =>
    known.find((each) => each.former === former)?.id ?? former;
  const upgraded =
    id === undefined
      ? (
          known.find(({ text }) => text === summary) ??
          known.find(({ text }) => text.includes(summary))
        )?.id
      : find(id);
  return {
    ...cause,
    violation: {
      ...cause.violation,
      ...(upgraded !== undefined && { id: upgraded }),
      ...(follows !== undefined && { follows: find(follows) }),
    },
  };
}

function listFormerIds(part: Verdict, at: number): Record<'former' | 'id' | 'text', string>[] {
  const signature = getFailureSignature(part) ?? '';
  const all = listViolations(part);
  const quoted = selectViolation(part, all);
  return [quoted, ...all].map((violation) => ({
    former: `${at}.${violation.id}`,
    id: formatViolationId(signature, violation, quoted),
    text: violation.summary,
  }));
}
