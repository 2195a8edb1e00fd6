import { type FaultEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import type {
  EvidenceOperation,
  LinearizabilityFailure,
  TransactionCycle,
} from '../../core/evidence.ts';
import type { History, Operation } from '../../core/history.ts';
import { type FaultSpan, collectFaultSpans } from '../../core/fault-spans.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Witness, WitnessOperation } from '../../core/witness.ts';
import { shorten } from '../markup/visible.ts';
import { isRead, isSameValue, listKeys } from './accesses.ts';
import {
  type Dependency,
  type FollowedValue,
  findDependencies,
  findFollowedValues,
} from './dependencies.ts';
import { isFiniteNumber, isList, isObject, parseName, readRaw } from './json.ts';
import { type SelectedEvidence, selectEvidence } from './select.ts';
import { selectFaults } from './witness-faults.ts';

/** A witness, with the evidence that it was resolved from. */
export interface Counterexample {
  readonly evidence: SelectedEvidence;
  readonly witness: Witness;
  /** One for each of `witness.operations`. */
  readonly members: readonly Member[];
  readonly followed: readonly FollowedValue[];
  /** The operations on the keys of the witness, in order of invocation. */
  readonly neighbors: readonly Operation[];
  /** All faults of the history. */
  readonly faults: readonly FaultSpan[];
}

/** An operation of a witness, with its events and the reason why it belongs there. */
export interface Member extends Omit<Dependency, 'relevance'> {
  readonly relevance: 'culprit' | 'named' | Dependency['relevance'] | 'background';
  readonly label?: string;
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
interface Reference extends Omit<Member, 'record'> {
  readonly matches: (operation: Operation) => boolean;
  /** The operation as the evidence describes it, in case the history is not available. */
  readonly fallback?: Operation;
}

function resolve(evidence: SelectedEvidence, history: History): Counterexample {
  const faultEvents: FaultEvent[] = [];
  const references = [...listMentions(evidence), ...listReferences(evidence)];
  const named = findReferenced(history, references, faultEvents);
  const listRecords = (...wanted: Member['relevance'][]): Operation[] =>
    named.filter(({ relevance }) => wanted.includes(relevance)).map(({ record }) => record);
  const suspects = {
    named: listRecords('culprit', 'named'),
    culprits: listRecords('culprit'),
    neighbors: collectNeighbors(history, listRecords('culprit')),
    summary: evidence.summary,
    value:
      evidence.kind === 'finding' && evidence.example.least === undefined
        ? evidence.example.value
        : undefined,
  };
  const followed = findFollowedValues(suspects);
  const byIndex = new Map(named.map((each) => [each.record.invoke.index, each]));
  for (const each of findDependencies(suspects, followed)) {
    const { index } = each.record.invoke;
    byIndex.set(index, { ...byIndex.get(index), ...each });
  }
  const members = [...byIndex].sort(([one], [other]) => one - other).map(([, each]) => each);
  const operations = members.map(toWitnessOperation);
  const culprits = operations.filter(({ isCulprit }) => isCulprit === true);
  const origin = locateOrigin(evidence);
  const atNs =
    culprits.length === 0
      ? origin.atNs
      : Math.max(...culprits.map(({ callNs, returnNs }) => returnNs ?? callNs));
  const essential = operations.filter((_, at) =>
    ['culprit', 'named', 'cause'].includes(members[at]?.relevance ?? ''),
  );
  const [key = null, otherKey] = new Set(operations.map((each) => parseName(each.key)));
  const faults = collectFaultSpans(faultEvents);
  const witness: Witness = {
    checker: evidence.part.checker,
    anomaly: evidence.anomaly,
    summary: evidence.summary,
    key: origin.key ?? (otherKey === undefined ? key : null),
    ...(origin.node === null ? {} : { node: origin.node }),
    atNs,
    operations,
    faults: selectFaults(faults, { operations, essential, atNs }),
  };
  return { evidence, witness, members, followed, neighbors: suspects.neighbors, faults };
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
      return evidence.cycle.transactions.map((each, at, all) => ({
        matches: matchByStart(each),
        fallback: toRecord({ ...each, op: 'txn', key: null, input: null, output: null }, at),
        relevance: 'culprit',
        label: `${each.name} (${each.label})`,
        note: `must precede ${all[(at + 1) % all.length]?.name ?? ''} (${evidence.cycle.dependencies[at]?.kind ?? ''})${explainEdge(evidence.cycle, at)}`,
      }));
    case 'finding':
      return listFindingReferences(evidence.example);
    case 'invariant':
    case 'other':
      return [];
  }
}

/** A dependency may rest on a transaction outside the cycle, which only the summary names. */
function listMentions({ kind, summary }: SelectedEvidence): readonly Reference[] {
  const mentions = kind === 'cycle' ? summary.matchAll(/process (\d+) at ([\d.]+) s/gu) : [];
  return [...mentions].map(([, process, seconds]) => ({
    matches: ({ invoke }) =>
      invoke.process === Number(process) && (invoke.timeNs / 1e9).toFixed(3) === seconds,
    relevance: 'named',
  }));
}

/** The reason for a dependency, unless the summary of the cycle states it. */
function explainEdge({ dependencies, summary }: TransactionCycle, at: number): string {
  const why = dependencies[at]?.why ?? '';
  return summary.includes(why) ? '' : `: ${why}`;
}

/** The operations of a long counterexample that lead up to the culprit, besides the essential ones. */
const maxContextOperations = 6;

function listFailureReferences(failure: LinearizabilityFailure): readonly Reference[] {
  const { operations, stuck, contradictedBy, linearization } = failure;
  const isNamed = (at: number): boolean =>
    stuck.includes(at) || at === contradictedBy || operations[at]?.note !== undefined;
  const context = [...operations.keys()].filter((at) => !isNamed(at));
  const kept = new Set(context.slice(-maxContextOperations));
  // Without a direct contradiction, only the order and its states show what is wrong.
  const isDirect = contradictedBy !== undefined;
  return operations.flatMap((operation, at): Reference[] => {
    if (!isNamed(at) && !kept.has(at)) return [];
    const state = isDirect ? undefined : linearization.find((each) => each.operation === at)?.state;
    const isCulprit = stuck.includes(at);
    const note = isCulprit
      ? 'cannot be linearized'
      : (operation.note ?? (state === undefined ? undefined : `then the state is ${state}`));
    const unnamed = isDirect ? 'background' : 'cause';
    return [
      {
        matches: matchByStart(operation),
        fallback: toRecord(operation, at),
        relevance: isCulprit ? 'culprit' : isNamed(at) ? 'named' : unnamed,
        label: operation.label,
        ...(note === undefined ? {} : { note }),
      },
    ];
  });
}

function listFindingReferences({ events, transactions }: JsonObject): readonly Reference[] {
  if (isList(events)) {
    return events.map((index, at) => ({
      matches: ({ invoke, complete }) => invoke.index === index || complete?.index === index,
      relevance: at === events.length - 1 ? 'culprit' : 'named',
    }));
  }
  return (isList(transactions) ? transactions : []).filter(isObject).map((each) => ({
    matches: matchByStart(each),
    relevance: each.phase === 'fail' ? 'named' : 'culprit',
    ...(typeof each.name === 'string' &&
      typeof each.label === 'string' && { label: `${each.name} (${each.label})` }),
  }));
}

/** Evidence has no event indexes, so the events get negative ones, in the order of the evidence. */
function toRecord(operation: EvidenceOperation, at: number): Operation {
  const { process, node, op, key, input, output, phase, callNs, returnNs, raw } = operation;
  const common = { process, op, ...(node !== null && { node }), ...(key !== null && { key }) };
  const index = at - 2 ** 20;
  const invoke = { ...common, index, timeNs: callNs, phase: 'invoke', value: input } as const;
  if (returnNs === null) return { invoke };
  return {
    invoke,
    complete: { ...common, index, timeNs: returnNs, phase, value: output, ...(raw && { raw }) },
  };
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

/** Visits each operation when it is complete, without retaining it, because a history may not fit in memory. */
export function visitOperations(
  history: History,
  visit: (operation: Operation) => void,
  faultEvents: FaultEvent[] = [],
): void {
  const open = new Map<number, OpEvent>();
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
}

function findReferenced(
  history: History,
  references: readonly Reference[],
  faultEvents: FaultEvent[],
): Member[] {
  const found = new Map<Reference, Operation>();
  const visit = (record: Operation): void => {
    for (const each of references) if (each.matches(record)) found.set(each, record);
  };
  visitOperations(history, visit, faultEvents);
  return references.flatMap((reference) => {
    const { matches: _, fallback, ...member } = reference;
    const record = found.get(reference) ?? fallback;
    return record === undefined ? [] : { ...member, record };
  });
}

/** Operations that are further from the violation than this many events are not examined. */
const maxDistance = 100_000;

function collectNeighbors(history: History, culprits: readonly Operation[]): Operation[] {
  const index = culprits.at(-1)?.invoke.index ?? -1;
  if (index < 0) return [];
  const keys = new Set(culprits.flatMap(listKeys));
  const neighbors: Operation[] = [];
  visitOperations(history, (each) => {
    const isNear = Math.abs(each.invoke.index - index) < maxDistance;
    if (isNear && listKeys(each).some((key) => keys.has(key))) neighbors.push(each);
  });
  return neighbors.sort((one, other) => one.invoke.index - other.invoke.index);
}

function toWitnessOperation({ record, relevance, label, note }: Member): WitnessOperation {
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
    label: label ?? createLabel(record),
    ...(note === undefined ? {} : { note }),
    ...(typeof complete?.error === 'string' ? { error: complete.error } : {}),
    ...(relevance === 'culprit' ? { isCulprit: true } : {}),
    ...(raw && { raw }),
  };
}

const maxValueLength = 400;

/** A read of a set can return the whole set. */
function truncate(value: Json): Json {
  const text = JSON.stringify(value);
  return text.length <= maxValueLength ? value : `${text.slice(0, maxValueLength)}…`;
}

/** Describes an operation with its argument and result: `write 5`, `read → [1, 2]`. */
export function createLabel(operation: Operation): string {
  const { invoke, complete } = operation;
  const { op, value: input } = invoke;
  if (complete?.phase !== 'ok') return input === null ? op : `${op} ${formatValue(input)}`;
  const result = formatValue(complete.value);
  if (op === 'txn') return `${op} ${result}`;
  if (input === null) return `${op} → ${result}`;
  if (isRead(operation) && typeof input === 'object') return `${op} → ${result}`;
  const isEcho =
    !isRead(operation) && (complete.value === null || isSameValue(input, complete.value));
  return `${op} ${formatValue(input)}${isEcho ? '' : ` → ${result}`}`;
}

const maxElements = 8;

/** Formats a value as JSON without clutter. A long list keeps its end, which changed last. */
function formatValue(value: Json): string {
  if (isObject(value)) {
    const fields = Object.entries(value).map(
      ([name, each]) => `${name}: ${formatValue(each ?? null)}`,
    );
    return shorten(`{${fields.join(', ')}}`, 200);
  }
  if (!isList(value)) return shorten(maskSecrets(JSON.stringify(value)), 80);
  const hidden = value.length > maxElements ? [`… ${value.length - maxElements} more`] : [];
  return `[${[...hidden, ...value.slice(-maxElements).map(formatValue)].join(', ')}]`;
}
