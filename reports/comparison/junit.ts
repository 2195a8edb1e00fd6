import { type JunitCase, junitDocument } from '../junit-document.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { isFailedGate, markGate } from './format.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';

/** Builds a test case for each gate, and one for the validity of each side. A valid baseline has none. */
export function buildComparisonCases({ things, gates }: Comparison): readonly JunitCase[] {
  const judged = things.filter(({ valid }, at) => at > 0 || valid !== 'valid');
  return [
    ...judged.map(({ label, valid }): JunitCase => {
      const message = valid === 'invalid' ? 'failed the check' : 'has no verdict';
      const problem = { kind: 'failure', type: valid, message, text: '' } as const;
      return { name: `answers of ${label}`, problem: valid === 'valid' ? null : problem };
    }),
    ...gates.map((gate): JunitCase => ({
      name: gate.text,
      problem: isFailedGate(gate)
        ? {
            kind: 'failure',
            type: gate.outcome === 'met' ? 'inconclusive' : gate.outcome,
            message: markGate(gate).text,
            text: gate.reasons.join('\n'),
          }
        : null,
    })),
  ];
}

/** Renders the `junit.xml` of a comparison, including its command. */
export function renderComparisonJunit(
  comparison: Comparison,
  command: string,
  outcome: Outcome = comparison,
): string {
  const { things, basis } = comparison;
  return junitDocument({
    name: `compare with ${things[0]?.label ?? ''}`,
    className: 'dtest.compare',
    outcome,
    startedAt: things[1]?.startedAt ?? '',
    seconds: 0,
    properties: { command },
    cases: buildComparisonCases(comparison),
    output: [basis, ...things.flatMap(({ paths }) => paths)].join('\n'),
  });
}
