// The wording that the terminal, JUnit and the HTML report share.
import { count } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import type { CaseResult, ScenarioResult, Step } from './exploration.ts';

/** Lists the steps to show, and in place of each gap the number of steps in it. */
export function abridge(steps: readonly Step[], maxSteps: number): readonly (Step | number)[] {
  const isMarked = ({ fault, note }: Step): boolean => (fault ?? note) !== undefined;
  const relevant = steps.filter((step) => step.isBackground !== true || isMarked(step));
  const anchors = [
    0,
    relevant.length - 1,
    ...relevant.flatMap((step, at) => (isMarked(step) ? at : [])),
  ];
  const nearest = relevant
    .map((step, at) => ({
      step,
      distance: Math.min(...anchors.map((anchor) => Math.abs(anchor - at))),
    }))
    .toSorted((one, other) => one.distance - other.distance);
  const shown = new Set(nearest.slice(0, maxSteps).map(({ step }) => step));
  const rows: (Step | number)[] = [];
  for (const step of relevant) {
    const last = rows.at(-1);
    if (shown.has(step)) rows.push(step);
    else if (typeof last === 'number') rows[rows.length - 1] = last + 1;
    else rows.push(1);
  }
  return rows;
}

export function formatRoute({ caller, callee }: Step): string {
  return `${caller} → ${callee}`;
}

/** Formats a statement with its parameters or its body. */
export function formatStatement({ text, parameters }: Step, limit: number): string {
  const values = parameters.length === 0 ? '' : ` [${parameters.map(String).join(', ')}]`;
  return shorten(text + values, limit);
}

export function formatReply({ reply = 'no reply', note }: Step, limit: number): string {
  return `${shorten(reply, limit)}${note === undefined ? '' : ` (${note})`}`;
}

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
  const kinds = Object.entries(leftOut).map(([kind, number]) => `${count(number)} ${kind}`);
  // Running these would reveal more of them.
  const bound = 'interleaving' in leftOut ? 'at least ' : '';
  return `${bound}${count(countLeftOut(scenario))}, because ${leftOutBecause}: ${kinds.join(', ')}`;
}
