import { findMax, findMin } from '../../core/arrays.ts';
import { anomalyNames } from '../../core/anomaly.ts';
import type { EvidenceOperation, LinearizabilityFailure } from '../../core/evidence.ts';
import type { Json } from '../../core/json.ts';
import {
  isFiniteNumber,
  isObject,
  parseArray,
  parseName,
  parsePhase,
  readRaw,
  parseSpan,
} from './json.ts';

/** Returns the summary, prefixed with the key unless it already starts with it. */
export function formatFailureHeading({ key, summary }: LinearizabilityFailure): string {
  return key === null || summary.startsWith(`key ${key}`) ? summary : `key ${key}: ${summary}`;
}

/**
 * Parses a linearizability failure from a verdict's details, appending its related operations to
 * `operations`. Returns null if it is malformed.
 */
export function parseFailure(value: Json): LinearizabilityFailure | null {
  if (!isObject(value)) return null;
  const { key, model, summary, window, omitted } = value;
  const operations = parseArray(value.operations, parseOperation);
  if (operations === null || operations.length === 0) return null;
  const parseIndex = (at: Json): number | null =>
    typeof at === 'number' && operations[at] !== undefined ? at : null;
  const linearization = parseArray(value.linearization, (step) => parseStep(step, parseIndex));
  const stuck = parseArray(value.stuck, parseIndex);
  if (linearization === null || stuck === null) return null;
  if (typeof model !== 'string' || typeof summary !== 'string') return null;
  const anomaly = anomalyNames.find((name) => name === value.anomaly);
  const contradictedBy = parseIndex(value.contradictedBy ?? null);
  return {
    ...(anomaly && { anomaly }),
    ...(contradictedBy === null ? {} : { contradictedBy }),
    key: parseName(key),
    model,
    summary,
    window: parseWindow(window, operations),
    operations: [...operations, ...(parseArray(value.related, parseOperation) ?? [])],
    linearization,
    stuck,
    omitted: typeof omitted === 'number' ? omitted : 0,
  };
}

/** Parses the time window. The default spans from the first call to the last return. */
function parseWindow(
  value: Json | undefined,
  operations: readonly EvidenceOperation[],
): LinearizabilityFailure['window'] {
  if (value !== undefined && isObject(value)) {
    const { fromNs, toNs } = value;
    if (isFiniteNumber(fromNs) && isFiniteNumber(toNs)) return { fromNs, toNs };
  }
  return {
    fromNs: findMin(operations.map(({ callNs }) => callNs)),
    toNs: findMax(operations.map(({ callNs, returnNs }) => returnNs ?? callNs)),
  };
}

function parseStep(value: Json, parseIndex: (at: Json) => number | null) {
  if (!isObject(value) || value.operation === undefined) return null;
  const operation = parseIndex(value.operation);
  const state = value.state;
  return operation === null || typeof state !== 'string' ? null : { operation, state };
}

function parseOperation(value: Json): EvidenceOperation | null {
  if (!isObject(value)) return null;
  const { process, node, op, key, input, output, label, note } = value;
  const raw = readRaw(value.raw);
  const phase = parsePhase(value.phase);
  const span = parseSpan(value.callNs, value.returnNs);
  if (typeof process !== 'number' || typeof op !== 'string') return null;
  if (typeof label !== 'string' || phase === null || span === null) return null;
  return {
    process,
    node: parseName(node),
    op,
    key: typeof key === 'number' ? key : parseName(key),
    input: input ?? null,
    output: output ?? null,
    phase,
    ...span,
    label,
    ...(typeof note === 'string' ? { note } : {}),
    ...(raw && { raw }),
  };
}
