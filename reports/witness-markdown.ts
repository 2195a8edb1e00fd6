import type { Run } from '../core/run.ts';
import {
  describeAnomaly,
  describeCaveat,
  describeInterval,
  describeProcess,
  listOtherViolations,
  describeTiming,
} from './evidence/describe.ts';
import { findCounterexample } from './evidence/witness.ts';
import { formatSeconds } from './explanation/explanation.ts';
import { cell, table } from './markup/markdown-text.ts';

const maxRows = 20;

/**
 * Formats a run's counterexample as Markdown blocks: its anomaly, operations and faults. Empty
 * unless the run is invalid.
 */
export function formatWitnessMarkdown(run: Run): string[] {
  const counterexample = findCounterexample(run);
  if (counterexample === null) return [];
  const { witness, evidence } = counterexample;
  const operations = witness.operations.slice(0, maxRows);
  const hasRaw = operations.some(({ raw }) => raw !== undefined);
  return [
    `### Evidence: ${cell(describeAnomaly(witness))}`,
    table(
      ['operation', 'process', 'called', 'outcome', ...(hasRaw ? ['request', 'response'] : [])],
      operations.map((operation) => {
        const { label, callNs, phase, isCulprit, raw } = operation;
        return [
          isCulprit === true ? `✗ ${label}` : label,
          describeProcess(operation),
          formatSeconds(callNs),
          phase,
          ...(hasRaw ? [raw?.request ?? '', raw?.response ?? ''] : []),
        ];
      }),
    ),
    table(
      ['fault', 'interval', 'timing'],
      witness.faults
        .slice(0, maxRows)
        .map((fault) => [fault.summary, describeInterval(fault), describeTiming(fault, witness)]),
    ),
    cell(describeCaveat(witness) ?? '', 1000),
    ...listOtherViolations(run.results.verdict, evidence.part)
      .slice(0, maxRows)
      .map((each) => `Also invalid: ${cell(each, 400)}`),
  ];
}
