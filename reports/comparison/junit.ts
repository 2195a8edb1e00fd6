import { type JunitCase, junitDocument } from '../junit-document.ts';
import type { Comparison } from './comparison.ts';
import { gateSigns } from './format.ts';

/** Builds a test case for each gate, and one for the validity of each candidate. */
export function buildComparisonCases({ things, gates }: Comparison): readonly JunitCase[] {
  return [
    ...things.slice(1).map(({ label, valid }): JunitCase => ({
      name: `answers of ${label}`,
      problem:
        valid === 'invalid'
          ? { kind: 'failure', type: 'invalid', message: 'failed the check', text: '' }
          : null,
    })),
    ...gates.map(({ text, outcome, reasons }): JunitCase => ({
      name: text,
      problem:
        outcome === 'missed' || outcome === 'nothing to judge'
          ? {
              kind: 'failure',
              type: outcome,
              message: gateSigns[outcome],
              text: reasons.join('\n'),
            }
          : null,
    })),
  ];
}

/** Renders the `junit.xml` of a comparison, including its command. */
export function renderComparisonJunit(comparison: Comparison, command: string): string {
  const { things, basis } = comparison;
  return junitDocument({
    name: `compare with ${things[0]?.label ?? ''}`,
    className: 'dtest.compare',
    startedAt: things[1]?.startedAt ?? '',
    seconds: 0,
    properties: { command },
    cases: buildComparisonCases(comparison),
    output: [basis, ...things.flatMap(({ paths }) => paths)].join('\n'),
  });
}
