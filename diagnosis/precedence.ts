// Orders violations by how much they say about a bug. This chooses among the findings of one bug, and among
// bugs whose times are equal or unknown, so that no headline depends on the order of the checks.
import type { Finding } from '../core/verdict/finding.ts';

/** Stands for the checkers of the history, which users may add to. */
const ofHistory = 'history';

/** By checker. The likelier cause comes first: a crash, and the restart after it, can lead to any wrong result. */
const precedence: readonly string[] = [
  'invariants',
  'crashes',
  'exceptions',
  'leader-reports',
  ofHistory,
  'data-loss',
  'split-brain',
  'declared-lines',
  'detectors',
  'log-patterns',
  'liveness',
  'disruption-budgets',
  'recovery',
];

/** Compares two violations. Those of one check are equal, because each check lists its worst first. */
export function compareFindings(one: Finding, other: Finding): number {
  return precedence.indexOf(nameCheck(one)) - precedence.indexOf(nameCheck(other));
}

/** Whether the checker of the workload has found a violation in the history. */
export function isOfHistory(finding: Finding): boolean {
  return nameCheck(finding) === ofHistory;
}

/** Two names of checkers each stand for two checks. */
function nameCheck({ kind, checker, evidence }: Finding): string {
  if (checker === 'log-patterns' && kind === 'anomaly') return 'declared-lines';
  if (checker === 'leader-election' && evidence.kind === 'statement') return 'split-brain';
  return precedence.includes(checker) ? checker : ofHistory;
}
