import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History, Operation } from '../../core/history/history.ts';
import { type EventList, EventTable } from '../event-table.ts';
import type { Model, ModelOperation } from '../models/model.ts';
import { type ExchangeRecorder, createExchangeRecorder } from './exchanges.ts';
import {
  type Operations,
  type TimedOperation,
  findIndexes,
  selectOperations,
} from './operations.ts';
import { createScratchArray } from './scratch.ts';

/** A subhistory that can be checked independently, such as the operations on one key. */
export interface Partition {
  readonly key: string | null;
  readonly operations: Operations;
  records(): readonly Operation[];
}

/**
 * What a failed cas proves. `drop`: nothing. `assert`: the register did not hold the expected
 * value.
 */
export type FailedCas = 'drop' | 'assert';

/**
 * Splits a history into sub-histories that can be checked independently (by `Model.partition`,
 * usually one per key), in order of first appearance. Omits failed operations, which did not
 * happen, and indeterminate reads; throws if the model does not support an operation.
 */
export function partitionHistory(
  history: History,
  model: Model,
  failedCas: FailedCas = 'drop',
): Partition[] {
  const pairs = pairEvents(history, model, failedCas);
  const { sizes, links, exchanges } = pairs;
  let total = 0;
  const ends = sizes.map((size) => (total += size) - size);
  const calls = new Float64Array(total);
  const returns = new Float64Array(total);
  for (let place = 0; place < links.length; place++) {
    const link = links[place] as number;
    if (link === nothing) continue;
    // The link at a return is its partition number, which is used here for the last time.
    const part = link < nothing ? openPart(link) : (links[link] as number);
    if (link > nothing) links[link] = nothing;
    const at = ends[part] as number;
    ends[part] = at + 1;
    calls[at] = place;
    returns[at] = link < nothing ? Infinity : link;
    if (link > nothing) exchanges.move(place, link, at, total);
  }
  const parts = [...pairs.keys].map(([key, number]) => {
    const end = ends[number] as number;
    const start = end - (sizes[number] as number);
    return buildPartition(pairs, key, {
      calls: calls.subarray(start, end),
      returns: returns.subarray(start, end),
      exchanges: exchanges.noted(start),
    });
  });
  const firstCall = ({ operations }: Partition): number => operations.calls[0] as number;
  return parts
    .sort((one, other) => firstCall(one) - firstCall(other))
    .map((part) => withoutUnobservable(model, part));
}

function buildPartition(
  { events, crashes }: Pairs,
  key: string | null,
  { calls, returns, exchanges }: Pick<Operations, 'calls' | 'returns' | 'exchanges'>,
): Partition {
  const eventAt = (place: number | undefined): OpEvent | undefined =>
    place === undefined ? undefined : (events.at(place) as OpEvent | undefined);
  const operation = (at: number): ModelOperation =>
    toModelOperation(eventAt(calls[at]) as OpEvent, eventAt(returns[at]));
  const record = (call: number, at: number): Operation => {
    const complete = eventAt(crashes.get(call) ?? returns[at]);
    const invoke = eventAt(call) as OpEvent;
    return complete === undefined ? { invoke } : { invoke, complete };
  };
  const operations = { length: calls.length, calls, returns, operation, exchanges };
  return createPartition(key, operations, () => Array.from(calls, record));
}

/** Creates the records lazily, because only failed partitions need them. */
function createPartition(
  key: string | null,
  operations: Operations,
  make: () => readonly Operation[],
): Partition {
  let made: readonly Operation[] | null = null;
  return {
    key,
    operations,
    records: () => (made ??= make()),
  };
}

/**
 * Paired calls and returns, as from `operationsOf`, but without one object per operation, to save
 * memory.
 */
interface Pairs {
  readonly events: EventList;
  /**
   * One link per event index:
   * - at a completed call: the index of its return;
   * - at a return: its partition number;
   * - at an indeterminate call: `openLink` of its partition;
   * - anywhere else: `nothing`.
   */
  readonly links: Int32Array;
  /** Maps the index of a call to the index of its `info` event. */
  readonly crashes: ReadonlyMap<number, number>;
  /** The partition number of each key. `sizes` has each partition's number of operations. */
  readonly keys: ReadonlyMap<string | null, number>;
  readonly sizes: readonly number[];
  readonly exchanges: ExchangeRecorder;
}

const nothing = -1;
/** The link at a call whose partition is not known yet. */
const unlinked = -2;

function openLink(part: number): number {
  return unlinked - 1 - part;
}

function openPart(link: number): number {
  return unlinked - 1 - link;
}

function pairEvents(history: History, model: Model, failedCas: FailedCas): Pairs {
  const all = history.events();
  const events = all instanceof EventTable || Array.isArray(all) ? (all as EventList) : [...all];
  const links = createScratchArray(events.length, nothing);
  const crashes = new Map<number, number>();
  const keys = new Map<string | null, number>();
  const sizes: number[] = [];
  const exchanges = createExchangeRecorder(model, events.length);
  const known = new Set(model.operations);
  /** Returns an operation's partition number, or `nothing` if it is omitted. */
  const partOf = (operation: ModelOperation, call: number, completion: number | null): number => {
    if (isDropped(operation, failedCas) || isIndeterminateRead(model, operation)) return nothing;
    const key = model.partition(operation);
    let number = keys.get(key);
    if (number === undefined) keys.set(key, (number = sizes.push(0) - 1));
    sizes[number] = (sizes[number] as number) + 1;
    if (completion !== null) exchanges.note(operation, call, completion);
    return number;
  };
  /** For each process, the index of its pending call, and that call. */
  const waiting: number[] = [];
  const invocations: OpEvent[] = [];
  for (let place = 0; place < events.length; place++) {
    const event = events.at(place) as HistoryEvent;
    if (isFaultEvent(event)) continue;
    const { process } = event;
    const call = waiting[process] ?? nothing;
    if (event.phase === 'invoke') {
      if (!known.has(event.op)) throw createUnknownOperationError(model, event);
      waiting[process] = place;
      invocations[process] = event;
      links[place] = unlinked;
      continue;
    }
    if (call === nothing) continue;
    waiting[process] = nothing;
    if (event.phase === 'info') {
      crashes.set(call, place);
      continue;
    }
    const part = isRefusal(event)
      ? nothing
      : partOf(toModelOperation(invocations[process] as OpEvent, event), call, place);
    links[call] = part === nothing ? nothing : place;
    links[place] = part;
  }
  for (let call = links.indexOf(unlinked); call !== -1; call = links.indexOf(unlinked, call + 1)) {
    const part = partOf(toModelOperation(events.at(call) as OpEvent, undefined), call, null);
    links[call] = part === nothing ? nothing : openLink(part);
  }
  return { events, links, crashes, keys, sizes, exchanges };
}

/** Returns a copy of a sub-history with only the operations whose index satisfies `keep`. */
export function filterPartition(part: Partition, keep: (at: number) => boolean): Partition {
  const kept = findIndexes(part.operations, keep);
  const records = (): Operation[] => kept.map((at) => part.records()[at] as Operation);
  return createPartition(part.key, selectOperations(part.operations, kept), records);
}

/** Omits the indeterminate operations that the model declares unobservable. */
export function withoutUnobservable(model: Model, part: Partition): Partition {
  const { length, returns, operation } = part.operations;
  if (model.unobservable === undefined || !returns.includes(Infinity)) return part;
  const gone = model.unobservable(Array.from({ length }, (_, at) => operation(at)));
  return gone.includes(true) ? filterPartition(part, (at) => gone[at] !== true) : part;
}

/** Converts a record to a timed operation. Returns null for a failed operation that is dropped. */
export function toTimedOperation(
  { invoke, complete }: Operation,
  failedCas: FailedCas,
): TimedOperation | null {
  const operation = toModelOperation(invoke, complete);
  if (isDropped(operation, failedCas) || (complete && isRefusal(complete))) return null;
  const isKnown = complete !== undefined && complete.phase !== 'info';
  return { operation, calledAt: invoke.index, returnedAt: isKnown ? complete.index : Infinity };
}

function toModelOperation(invoke: OpEvent, complete: OpEvent | undefined): ModelOperation {
  const { process, op, key = null, value: input } = invoke;
  const phase = complete === undefined ? 'info' : complete.phase;
  if (phase === 'invoke') throw new Error(`expected a completion at event ${invoke.index}`);
  const output = phase === 'ok' && complete !== undefined ? complete.value : null;
  return { process, op, key, input, output, phase };
}

/** An operation that failed with an error, for example on a node that was down, compared nothing. */
function isRefusal({ phase, reason }: OpEvent): boolean {
  return phase === 'fail' && reason !== undefined && reason !== 'mismatch';
}

function isDropped({ op, phase }: ModelOperation, failedCas: FailedCas): boolean {
  return phase === 'fail' && (op !== 'cas' || failedCas === 'drop');
}

/** Returns whether the operation is read-only and its result is unknown. */
export function isIndeterminateRead(model: Model, operation: ModelOperation): boolean {
  return operation.phase === 'info' && model.readOnly?.(operation) === true;
}

export function createUnknownOperationError(model: Model, { op, index }: OpEvent): Error {
  return new Error(
    `expected operations of the model ${model.name} (${model.operations.join(', ')}), ` +
      `got ${JSON.stringify(op)} at event ${index}; choose the model that fits`,
  );
}
