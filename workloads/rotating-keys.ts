import { type HistoryEvent, type Op, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import type { GeneratorContext, OpGenerator } from '../core/workload/generator.ts';
import type { Json } from '../core/json.ts';
import type { Rng } from '../core/math/rng.ts';
import type { WorkloadOptions, Workload } from '../core/workload/workload.ts';
import { type Sampler, countAcknowledgment, createSampler, sampleUpdate } from './write-once.ts';

/** One of the keys in use. */
export interface Slot {
  readonly key: number;
  /** The number of operations on it so far. */
  readonly issued: number;
  /** The last value that a client observed. */
  readonly seen: Json;
  /** The operation that was drawn last for it, which may still be in flight. */
  readonly previous?: Op | undefined;
  /** The number of its updates in flight. */
  readonly openUpdates: number;
  /** Whether an update has timed out since the last acknowledgment, and may still be running. */
  readonly isStalled: boolean;
  /** When its last update was acknowledged. */
  readonly acknowledgedNs?: number | undefined;
  /** The key that it replaced at a fault. Reads go there for as long as this one is empty. */
  readonly retiredKey?: number | undefined;
}

export interface Draws {
  /** Generates the next operation on a key. `fresh` is a number that has not been used before. */
  readonly op: (slot: Slot, fresh: number, rng: Rng) => Op;
  /** Returns the observed value after a successful operation, if `op` needs it. */
  readonly seen?: (event: OpEvent, before: Json) => Json;
  /**
   * An update that succeeds on an unused key. Set it if one update can hide the loss of another: some
   * are then preserved around each fault. Every operation but `read` counts as an update.
   */
  readonly preserve?: string;
}

interface State {
  readonly options: WorkloadOptions;
  readonly draws: Draws;
  readonly slots: readonly Slot[];
  readonly nextKey: number;
  readonly nextFresh: number;
  readonly sampler: Sampler;
  /** The number of faults so far, when the last was noticed, and how many more keys it may retire. */
  readonly fault: { readonly count: number; readonly timeNs: number; readonly quota: number };
}

/**
 * Generates operations on independent keys, and replaces each key after `opsPerKey` of them. Every
 * key then has a short history, which keeps the check cheap.
 */
export function rotatingKeys(options: WorkloadOptions, draws: Draws): OpGenerator {
  const slots = Array.from({ length: options.keys }, (_, key) => freshSlot(key));
  return operations({
    options,
    draws,
    slots,
    nextKey: options.keys,
    nextFresh: options.firstValue ?? 1,
    sampler: createSampler(options.concurrency),
    fault: { count: 0, timeNs: 0, quota: 0 },
  });
}

/** Creates a generator of reads and one kind of update, whose argument is unique by default. */
export function mixReadsWith(
  update: string,
  { value, isPreserved = false }: { readonly value?: Json; readonly isPreserved?: boolean } = {},
): Workload['generator'] {
  return (options) =>
    rotatingKeys(options, {
      op: ({ key }, fresh, rng) =>
        rng.float() < options.readRatio
          ? { op: 'read', key, value: null }
          : { op: update, key, value: value ?? fresh },
      ...(isPreserved && { preserve: update }),
    });
}

function freshSlot(key: number, retiredKey?: number): Slot {
  return {
    key,
    issued: 0,
    seen: null,
    previous: undefined,
    openUpdates: 0,
    isStalled: false,
    acknowledgedNs: undefined,
    retiredKey,
  };
}

function operations(state: State): OpGenerator {
  return {
    next(context) {
      const [op, after] = draw(
        isPreserving(state) ? retireAtFault(state, context) : state,
        context,
      );
      return { kind: 'op', draw: { op }, then: operations(after) };
    },
    update: (event) => operations(see(state, event)),
  };
}

/** A service with a single object has no other key to move to. */
function isPreserving({ draws, options }: State): boolean {
  return draws.preserve !== undefined && options.opsPerKey !== Infinity;
}

function draw(state: State, context: GeneratorContext): readonly [Op, State] {
  const { slots, draws, nextKey, nextFresh } = state;
  const at = context.rng.int(0, slots.length - 1);
  const slot = slots[at] as Slot;
  const op = draws.op(slot, nextFresh, context.rng);
  if (op.op === 'read' && readsOldKey(state, context.rng))
    return [{ ...op, key: context.rng.int(0, nextKey - 1) }, state];
  if (op.op === 'read' && slot.retiredKey !== undefined && slot.acknowledgedNs === undefined) {
    return [{ ...op, key: slot.retiredKey }, issue(state, at, op)];
  }
  if (context.isAimed === true && context.faults && op.op !== 'read' && isPreserving(state)) {
    if (op.op !== draws.preserve) return draw(state, context);
    return [
      { ...op, key: nextKey },
      { ...state, nextKey: nextKey + 1, nextFresh: nextFresh + 1 },
    ];
  }
  if (op.op !== draws.preserve || !isPreserving(state)) return [op, issue(state, at, op)];
  const { isSelected, sampler } = sampleUpdate(state.sampler, context);
  if (!isSelected) return [op, issue({ ...state, sampler }, at, op)];
  return [
    { ...op, key: nextKey },
    { ...state, sampler, nextKey: nextKey + 1, nextFresh: nextFresh + 1 },
  ];
}

/** More would take too many reads from the keys that are changing. */
const oldReadFraction = 0.2;

/** Long values soon push old keys out of a store's memory, and a read of its files can go wrong for a moment only. */
function readsOldKey({ options }: State, rng: Rng): boolean {
  return options.valueSizes !== undefined && rng.float() < oldReadFraction;
}

const maxRetiredPerFault = 4;

/**
 * Retires the keys with the last acknowledgments before a fault, which it is most likely to lose.
 * Half of the keys stay in use across the fault. So does a key with an update in flight, because a
 * race with that update needs further ones.
 */
function retireAtFault(state: State, { faults, timeNs }: GeneratorContext): State {
  let { fault, slots, nextKey } = state;
  if (faults !== undefined && faults.injected > fault.count) {
    const half = Math.max(1, Math.floor(slots.length / 2));
    fault = { count: faults.injected, timeNs, quota: Math.min(half, maxRetiredPerFault) };
  }
  if (fault.quota === 0) return state;
  const candidates = slots
    .filter(
      ({ acknowledgedNs = Infinity, isStalled }) => !isStalled && acknowledgedNs <= fault.timeNs,
    )
    .sort((one, other) => (other.acknowledgedNs ?? 0) - (one.acknowledgedNs ?? 0))
    .slice(0, fault.quota);
  const retired = candidates.filter(({ openUpdates }) => openUpdates === 0);
  slots = slots.map((slot) => (retired.includes(slot) ? freshSlot(nextKey++, slot.key) : slot));
  return {
    ...state,
    slots,
    nextKey,
    fault: { ...fault, quota: candidates.length - retired.length },
  };
}

function issue(state: State, at: number, previous: Op): State {
  const slot = state.slots[at] as Slot;
  const spent = slot.issued + 1 >= state.options.opsPerKey;
  const next = spent ? freshSlot(state.nextKey) : { ...slot, issued: slot.issued + 1, previous };
  return {
    ...state,
    slots: state.slots.with(at, next),
    nextKey: state.nextKey + (spent ? 1 : 0),
    nextFresh: state.nextFresh + 1,
  };
}

function see(state: State, event: HistoryEvent): State {
  if (isFaultEvent(event)) return state;
  const { draws, slots } = state;
  const isOk = event.phase === 'ok';
  const isUpdate = event.op !== 'read';
  if (!isOk && !isUpdate) return state;
  const opened = event.phase === 'invoke' ? 1 : -1;
  const sampler =
    isOk && event.op === draws.preserve ? countAcknowledgment(state.sampler, event) : state.sampler;
  const at = slots.findIndex((slot) => slot.key === event.key);
  const slot = slots[at];
  if (slot === undefined) return { ...state, sampler };
  const next = {
    ...slot,
    seen: isOk && draws.seen !== undefined ? draws.seen(event, slot.seen) : slot.seen,
    openUpdates: slot.openUpdates + (isUpdate ? opened : 0),
    isStalled: event.reason === 'timeout' || (slot.isStalled && !(isOk && isUpdate)),
    acknowledgedNs: isOk && isUpdate ? event.timeNs : slot.acknowledgedNs,
  };
  return { ...state, sampler, slots: slots.with(at, next) };
}
