// The wording that the terminal, JUnit and the HTML report share.
import { count, plural } from '../format.ts';
import type { CaseResult, Coverage, ScenarioResult } from '../../core/run/exploration.ts';

export function countCases(
  { cases }: Pick<ScenarioResult, 'cases'>,
  wanted: CaseResult['result'],
): number {
  return cases.filter(({ result }) => result === wanted).length;
}

export function countLeftOut({ leftOut }: ScenarioResult): number {
  return Object.values(leftOut).reduce((sum, each) => sum + each, 0);
}

/** Says which cases did not run and why, or returns null if all did. */
export function formatLeftOut(scenario: ScenarioResult): string | null {
  const { leftOut, leftOutBecause } = scenario;
  if (leftOutBecause === undefined) return null;
  // Running these would reveal more of them.
  const bound = 'interleaving' in leftOut ? 'at least ' : '';
  return `${bound}${count(countLeftOut(scenario))}, because ${leftOutBecause}: ${formatKinds(leftOut)}`;
}

export function formatKinds(counts: ScenarioResult['leftOut']): string {
  const kinds = Object.entries(counts).map(([kind, number]) => `${count(number)} ${kind}`);
  return kinds.join(', ');
}

/** Returns `all 9 commits, 14 conflicts` or `3 of 9 commits, 14 of 14 conflicts`. It may be empty. */
export function formatCoverage(coverage: Coverage): string {
  const kinds = Object.entries(coverage).filter(([, { total }]) => total > 0);
  const isComplete = kinds.every(([, { covered, total }]) => covered === total);
  const parts = kinds.map(([kind, { covered, total }], at) => {
    if (!isComplete) return `${count(covered)} of ${plural(total, kind)}`;
    return at === 0 && total > 2 ? `all ${plural(total, kind)}` : plural(total, kind);
  });
  return parts.join(', ');
}
