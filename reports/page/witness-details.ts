import type { EvidenceOperation } from '../../core/evidence.ts';
import type { Witness } from '../../core/witness.ts';
import { describeInterval, describeProcess, describeTiming } from '../evidence/describe.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../markup/visible.ts';

const maxFaults = 50;
const maxRawLength = 2000;

/** Renders the faults of a counterexample, each with its timing relative to the operations. */
export function renderWitnessFaults(witness: Witness): Markup | null {
  if (witness.faults.length === 0) return null;
  const items = witness.faults
    .slice(0, maxFaults)
    .map(
      (fault) =>
        markup`<li class="value">Fault from ${describeInterval(fault)}: <strong>${shorten(fault.summary, 200)}</strong>, ${describeTiming(fault, witness)}</li>`,
    );
  return markup`<ul class="small">${items}</ul>`;
}

/** Renders the raw request and response of each operation that has them. */
export function renderExchanges(operations: readonly EvidenceOperation[]): Markup | null {
  const rows = operations.flatMap((operation) => {
    const { raw, label } = operation;
    if (raw === undefined) return [];
    const response =
      raw.response === undefined
        ? markup`no response`
        : markup`<code>${clip(raw.response, maxRawLength)}</code>`;
    return markup`<tr><th scope="row" class="value">${shorten(label, 80)}</th><td class="value">${describeProcess(operation)}</td><td class="value"><code>${clip(raw.request, maxRawLength)}</code></td><td class="value">${response}</td></tr>`;
  });
  if (rows.length === 0) return null;
  return markup`<div class="scroll"><table class="dense"><thead><tr><th scope="col">operation</th><th scope="col">process</th><th scope="col">request</th><th scope="col">response</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}
