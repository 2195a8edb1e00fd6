import { type RunFinding, formatFinding } from '../core/verdict/finding.ts';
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
  const repeated = new Set(findings.map(formatFinding));
  return warnings.filter(({ summary }) => !repeated.has(summary));
}

/** Formats findings for the output of a JUnit suite, one on each line. */
export function formatFindingLines(findings: readonly RunFinding[] = []): string[] {
  return findings.map((finding) => `${finding.status}: ${formatFinding(finding)}`);
}
