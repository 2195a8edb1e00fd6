import { type FaultEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import type { EvidenceOperation, LinearizabilityFailure } from '../../core/evidence.ts';
import type { History, Operation } from '../../core/history.ts';
import { formatBriefly } from '../../core/state-summary.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Witness, WitnessOperation } from '../../core/witness.ts';
import { isFiniteNumber, isList, isObject, parseName, readRaw } from './json.ts';
import { type SelectedEvidence, selectEvidence } from './select.ts';
import { selectFaults } from './witness-faults.ts';

/** A witness, with the evidence that it was resolved from. */
export interface Counterexample {
  readonly evidence: SelectedEvidence;
  readonly witness: Witness;
  /** The events of each of `witness.operations`. */
  readonly records: readonly Operation[];
}

interface CheckedHistory {
  readonly history: History;
  readonly results: { readonly verdict: Verdict };
}

/** Several reporters need the same counterexample, and the history may be on disk. */
const cache = new WeakMap<Verdict, { history: History; found: Counterexample }>();

/**
 * Looks up the operations and faults of the violation that the verdict's summary quotes. Returns
 * null unless the verdict is invalid.
 */
export function findCounterexample({ history, results }: CheckedHistory): Counterexample | null {
  const cached = cache.get(results.verdict);
  if (cached?.history === history) return cached.found;
  const evidence = selectEvidence(results.verdict);
  if (evidence === null) return null;
  const found = resolve(evidence, history);
  cache.set(results.verdict, { history, found });
  return found;
}

/** How evidence refers to an operation: by one of its events, or by its process and start time. */
interface Reference {
  readonly matches: (operation: Operation) => boolean;
  readonly isCulprit: boolean;
  /** Whether it only provides context, so that faults before the other operations are irrelevant. */
  readonly isContext?: boolean;
  readonly label?: string;
  readonly note?: string | undefined;
}

function resolve(evidence: SelectedEvidence, history: History): Counterexample {
  const { matched, faultEvents } = scanHistory(history, listReferences(evidence));
  const operations = matched.map(({ record, reference }) => toWitnessOperation(record, reference));
  const culprits = operations.filter(({ isCulprit }) => isCulprit === true);
  const origin = locateOrigin(evidence);
  const atNs =
    culprits.length === 0
      ? origin.atNs
      : Math.max(...culprits.map(({ callNs, returnNs }) => returnNs ?? callNs));
  const essential = operations.filter((_, at) => matched[at]?.reference.isContext !== true);
  const [key = null, otherKey] = new Set(operations.map((each) => parseName(each.key)));
  const witness: Witness = {
    checker: evidence.part.checker,
    anomaly: evidence.anomaly,
    summary: evidence.summary,
    key: origin.key ?? (otherKey === undefined ? key : null),
    ...(origin.node === null ? {} : { node: origin.node }),
    atNs,
    operations,
    faults: selectFaults(faultEvents, { operations, essential, atNs }),
  };
  return { evidence, witness, records: matched.map(({ record }) => record) };
}

interface Origin {
  readonly key: string | null;
  readonly node: string | null;
  readonly atNs: number | null;
}

/** What the evidence itself says about where and when the violation occurred. */
function locateOrigin(evidence: SelectedEvidence): Origin {
  const unknown = { key: null, node: null, atNs: null };
  switch (evidence.kind) {
    case 'failure':
      return { ...unknown, key: evidence.failure.key, atNs: evidence.failure.window.toNs };
    case 'invariant':
      return {
        ...unknown,
        node: evidence.brokenInvariant.node ?? null,
        atNs: evidence.brokenInvariant.timeNs,
      };
    case 'cycle':
      return unknown;
    case 'finding':
      return { ...unknown, node: parseName(evidence.example.node) };
    case 'other': {
      const { witness, thrown } = evidence.part.details ?? {};
      const declared = witness ?? (isList(thrown) ? thrown[0] : undefined);
      if (!isObject(declared)) return unknown;
      const atNs = isFiniteNumber(declared.atNs) ? declared.atNs : null;
      return { ...unknown, node: parseName(declared.node), atNs };
    }
  }
}

function listReferences(evidence: SelectedEvidence): readonly Reference[] {
  switch (evidence.kind) {
    case 'failure':
      return listFailureReferences(evidence.failure);
    case 'cycle':
      return evidence.cycle.transactions.map((each) => ({
        matches: matchByStart(each),
        isCulprit: true,
        label: `${each.name} (${each.label})`,
      }));
    case 'finding':
      return listFindingReferences(evidence.example);
    case 'invariant':
    case 'other':
      return [];
  }
}

/** The operations of a long counterexample that lead up to the culprit, besides the essential ones. */
const maxContextOperations = 6;

function listFailureReferences(failure: LinearizabilityFailure): readonly Reference[] {
  const { operations, stuck, contradictedBy } = failure;
  const isEssential = (at: number): boolean =>
    stuck.includes(at) || at === contradictedBy || operations[at]?.note !== undefined;
  const context = [...operations.keys()].filter((at) => !isEssential(at));
  const kept = new Set(context.slice(-maxContextOperations));
  return operations.flatMap((operation, at) => {
    if (!isEssential(at) && !kept.has(at)) return [];
    return {
      matches: matchByStart(operation),
      isCulprit: stuck.includes(at),
      isContext: contradictedBy !== undefined && !isEssential(at),
      label: operation.label,
      note: operation.note,
    };
  });
}

function listFindingReferences({ events, transactions }: JsonObject): readonly Reference[] {
  if (isList(events)) {
    return events.map((index, at) => ({
      matches: ({ invoke, complete }) => invoke.index === index || complete?.index === index,
      isCulprit: at === events.length - 1,
    }));
  }
  return (isList(transactions) ? transactions : [])
    .filter(isObject)
    .map((each) => ({ matches: matchByStart(each), isCulprit: each.phase !== 'fail' }));
}

/** In a history without usable timestamps, evidence has event indexes in place of times. */
function matchByStart(
  wanted: Partial<Readonly<Record<'process' | 'callNs' | 'returnNs', Json>>>,
): Reference['matches'] {
  const { process, callNs, returnNs = null } = wanted;
  return ({ invoke, complete }) =>
    invoke.process === process &&
    (['timeNs', 'index'] as const).some(
      (clock) => invoke[clock] === callNs && (returnNs === null || complete?.[clock] === returnNs),
    );
}

interface Match {
  readonly record: Operation;
  readonly reference: Reference;
}

/** One pass that keeps only the referenced operations, because a history may not fit in memory. */
function scanHistory(
  history: History,
  references: readonly Reference[],
): { readonly matched: readonly Match[]; readonly faultEvents: readonly FaultEvent[] } {
  const matched: Match[] = [];
  const faultEvents: FaultEvent[] = [];
  const open = new Map<number, OpEvent>();
  const visit = (record: Operation): void => {
    const reference = references.findLast(({ matches }) => matches(record));
    if (reference !== undefined) matched.push({ record, reference });
  };
  for (const event of history.events()) {
    if (isFaultEvent(event)) faultEvents.push(event);
    else if (event.phase === 'invoke') open.set(event.process, event);
    else {
      const invoke = open.get(event.process);
      open.delete(event.process);
      if (invoke !== undefined) visit({ invoke, complete: event });
    }
  }
  for (const invoke of open.values()) visit({ invoke });
  matched.sort((one, other) => one.record.invoke.index - other.record.invoke.index);
  return { matched, faultEvents };
}

function toWitnessOperation(record: Operation, reference: Reference): WitnessOperation {
  const { invoke, complete } = record;
  const phase = complete?.phase === 'ok' || complete?.phase === 'fail' ? complete.phase : 'info';
  const output = complete?.phase === 'ok' ? complete.value : null;
  const raw = readRaw(complete?.raw);
  return {
    index: invoke.index,
    process: invoke.process,
    node: complete?.node ?? invoke.node ?? null,
    op: invoke.op,
    key: invoke.key ?? null,
    input: truncate(invoke.value),
    output: truncate(output),
    phase,
    callNs: invoke.timeNs,
    returnNs: phase === 'info' ? null : (complete?.timeNs ?? null),
    label: reference.label ?? createLabel({ op: invoke.op, input: invoke.value, output }),
    ...(reference.note === undefined ? {} : { note: reference.note }),
    ...(typeof complete?.error === 'string' ? { error: complete.error } : {}),
    ...(reference.isCulprit ? { isCulprit: true } : {}),
    ...(raw && { raw }),
  };
}

const maxValueLength = 400;

/** A read of a set can return the whole set. */
function truncate(value: Json): Json {
  const text = JSON.stringify(value);
  return text.length <= maxValueLength ? value : `${text.slice(0, maxValueLength)}…`;
}

function createLabel({
  op,
  input,
  output,
}: Pick<EvidenceOperation, 'op' | 'input' | 'output'>): string {
  const call = input === null ? op : `${op} ${formatBriefly(input)}`;
  const isEcho = input !== null && JSON.stringify(input) === JSON.stringify(output);
  if (isEcho || (output === null && input !== null)) return call;
  return `${call} → ${output === null ? 'null' : formatBriefly(output)}`;
}
