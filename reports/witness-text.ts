import type { Witness } from '../core/witness.ts';
import {
  describeAnomaly,
  describeCaveat,
  describeInterval,
  describeTiming,
  listOtherViolations,
  toDrawable,
} from './evidence/describe.ts';
import { collectEvidence } from './evidence/evidence.ts';
import { type Counterexample, findCounterexample } from './evidence/witness.ts';
import {
  formatInvariantViolation,
  cycleText,
  evidenceText,
  formatExchanges,
  formatOperations,
} from './evidence-text.ts';
import { plural } from './format.ts';
import { shorten } from './markup/visible.ts';
import type { ReportInput } from './records.ts';

const fullLimits = { maxFaults: 12, maxOtherViolations: 8 };
const briefLimits = { maxFaults: 4, maxOtherViolations: 3 };

/**
 * Formats a run's counterexample as plain text: operations, raw exchanges and faults. Empty unless
 * the run is invalid.
 */
export function formatWitness(
  run: Pick<ReportInput, 'history' | 'results'>,
  { brief = false }: { readonly brief?: boolean } = {},
): string {
  const { maxFaults, maxOtherViolations } = brief ? briefLimits : fullLimits;
  const counterexample = findCounterexample(run);
  if (counterexample === null) return '';
  const { witness, evidence } = counterexample;
  const total = collectEvidence(run.results.verdict).flatMap(
    ({ failures, cycles, invariantViolations }) => [...failures, ...cycles, ...invariantViolations],
  ).length;
  const others = evidence.kind === 'finding' || evidence.kind === 'other' ? total : total - 1;
  return [
    [describeAnomaly(witness), formatEvidence(counterexample)].join('\n').trimEnd(),
    formatFaults(witness, maxFaults),
    describeCaveat(witness) ?? '',
    listOtherViolations(run.results.verdict, evidence.part)
      .slice(0, maxOtherViolations)
      .map((each) => `Also invalid: ${shorten(each, 400)}`)
      .join('\n'),
    others > 0 ? `The report has ${plural(others, 'more counterexample')}.` : '',
  ]
    .filter((block) => block !== '')
    .join('\n\n');
}

function formatEvidence({ evidence, witness }: Counterexample): string {
  switch (evidence.kind) {
    case 'failure':
      return formatOperations(evidence.failure);
    case 'cycle':
      return [cycleText(evidence.cycle), ...formatExchanges(witness.operations)].join('\n');
    case 'invariant':
      return `  ${formatInvariantViolation(evidence.brokenInvariant)}`;
    case 'finding':
      return witness.operations.length === 0
        ? evidenceText(evidence.part)
        : formatOperations(toDrawable(witness));
    case 'other':
      return evidenceText(evidence.part);
  }
}

function formatFaults(witness: Witness, maxFaults: number): string {
  const { faults } = witness;
  if (faults.length === 0) return '';
  const lines = faults
    .slice(0, maxFaults)
    .map(
      (fault) =>
        `  ${describeInterval(fault)}: ${shorten(fault.summary, 120)}, ${describeTiming(fault, witness)}`,
    );
  const hidden = faults.length - lines.length;
  return [
    'faults',
    ...lines,
    ...(hidden > 0 ? [`  and ${plural(hidden, 'more fault')}`] : []),
  ].join('\n');
}
