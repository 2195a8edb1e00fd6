import { type RoundFinding, type RunFinding, formatFinding } from '../core/verdict/finding.ts';
import type { Results, RunWarning } from '../core/run/run.ts';

/** Lists the findings of a run, except the one that decided its verdict. */
export function listOtherFindings({
  findings = [],
}: Pick<Results, 'findings'>): readonly RunFinding[] {
  return findings[0]?.status === 'excused' ? findings : findings.slice(1);
}

/** Lists the warnings that do not repeat a finding. */
export function listOwnWarnings({
  findings = [],
  warnings = [],
}: Pick<Results, 'findings' | 'warnings'>): readonly RunWarning[] {
  return warnings.filter((warning) =>
    findings.every(({ signature }) => signature !== warning.signature),
  );
}

/** Formats findings for the output of a JUnit suite, one on each line. */
export function formatFindingLines(findings: readonly RoundFinding[] = []): string[] {
  return findings.map((finding) => `${finding.status}: ${formatFinding(finding)}`);
}
