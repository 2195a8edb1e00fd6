import type { Clock } from '../../../../core/time/clock.ts';
import type { LoadTarget, OnEnd } from '../../../../core/system/load-client.ts';
import { type Rng, rngOf } from '../../../../core/math/rng.ts';
import type { System } from '../../../../core/system/system.ts';
import { type ClientPlace, findNearestNode } from '../client-places.ts';
import { sendsScans } from '../key-operations.ts';
import type { ThreadJob } from '../job.ts';
import type { JournalEncoder, UnsuccessfulCompletion } from '../../../../results/op-log/encoder.ts';
import { type KeySource, createKeySource } from '../keys/key-source.ts';
import { type ValueCodec, createValueCodec, keyTextOf } from '../values.ts';
import { type GeneratorClient, loadClient } from './adapter.ts';
import { type MixedName, createOperationSampler } from './operation-names.ts';
import { type Slot, createIdleSlot, tags } from './slot.ts';
import { InsertedKeys } from '../keys/inserted-keys.ts';

/** A thread's clients. The caller decides when each one starts its next operation. */
export interface ClientPool {
  /** Starts an operation from the mix. `dueNs` is -1 if it is due immediately. */
  begin(slot: number, dueNs: number): void;
  /** Writes a key before the round starts. */
  preload(slot: number, key: number): void;
  /** Closes the connection of an idle client. Its next operation opens another. */
  disconnect(slot: number): void;
  /** Times out overdue operations. */
  sweep(): void;
  /** Operation counts, excluding preload writes. */
  readonly tally: { readonly ok: number; readonly errors: number };
  /** Number of operations in flight. */
  readonly busy: number;
  /** The region of the client in each slot, if the job has places. */
  readonly regions: readonly string[];
  close(): void;
}

export interface ClientPoolOptions {
  readonly job: ThreadJob;
  readonly system: System;
  readonly slots: number;
  /** Index of the thread's first client among all clients of the round. */
  readonly firstClient: number;
  readonly targets: readonly LoadTarget[];
  readonly clock: Clock;
  readonly encoder: JournalEncoder;
  /** Called when a client becomes idle. `pauseMs` is the backoff after a failure. */
  readonly onFree: (slot: number, isOk: boolean, pauseMs: number) => void;
}

/** State shared by all operations of the pool. */
interface PoolState {
  readonly options: ClientPoolOptions;
  readonly slots: Slot[];
  readonly values: ValueCodec;
  readonly drawKey: KeySource;
  readonly inserted: InsertedKeys;
  readonly drawName: () => MixedName;
  readonly scanLengths: Rng;
  readonly sendsScans: boolean;
  readonly tally: { ok: number; errors: number };
  busy: number;
  written: number;
}

/** Maximum scan length, as in YCSB. */
const maxScanLength = 100;

/** Creates the clients of one load generator thread, which choose, send and record operations. */
export function createClientPool(options: ClientPoolOptions): ClientPool {
  const { job, slots, firstClient, clock } = options;
  const rng = rngOf(job.seed, `operations of thread ${job.thread}`);
  const inserted = new InsertedKeys(job.keyCounters, job.thread);
  const state: PoolState = {
    options,
    inserted,
    slots: [],
    values: createValueCodec(job.valueBytes),
    drawKey: createKeySource({
      choice: job.keys,
      seed: job.seed,
      rng: rng.split('keys'),
      countNow: () => inserted.count(),
    }),
    drawName: createOperationSampler(job.mix.shares, rng.split('names')),
    scanLengths: rng.split('scans'),
    sendsScans: sendsScans(options.system, job.mix),
    tally: { ok: 0, errors: 0 },
    busy: 0,
    written: 0,
  };
  for (let index = 0; index < slots; index++) {
    const client = firstClient + index;
    const target = job.places === undefined ? client : findNearestNode(job.places, client);
    state.slots.push(createIdleSlot(index, target, connect(state, index, target)));
  }
  return {
    begin: (index, dueNs) => begin(state, index, dueNs),
    preload(index, key) {
      const slot = take(state, index, tags.preload);
      slot.key = key;
      slot.dueNs = -1;
      write(state, slot, tags.preload);
    },
    disconnect: (index) => reconnect(state, state.slots[index] as Slot),
    sweep: () => sweep(state, clock.nowNs()),
    tally: state.tally,
    regions: state.slots.flatMap(({ index }) => getPlace(options, index)?.region ?? []),
    get busy() {
      return state.busy;
    },
    close: () => {
      for (const { client } of state.slots) client.close();
    },
  };
}

function getPlace({ job, firstClient }: ClientPoolOptions, slot: number): ClientPlace | undefined {
  return job.places?.[(firstClient + slot) % job.places.length];
}

function connect(state: PoolState, index: number, nodeIndex: number): GeneratorClient {
  const { system, targets, clock, job } = state.options;
  const target = targets[nodeIndex % targets.length];
  if (target === undefined)
    throw new Error('expected at least one node to send requests to, got none');
  const onEnd: OnEnd = (phase, result, reason, error) => {
    const slot = state.slots[index] as Slot;
    if (phase === 'ok') onSuccess(state, slot, result);
    else onFailure(state, slot, { phase, reason, error });
  };
  // The response takes the whole round trip, because one timer is more accurate than two.
  const rttMs = getPlace(state.options, index)?.rttMs[nodeIndex % targets.length] ?? 0;
  const onDistantEnd: OnEnd = (...end) => {
    if (state.slots[index]?.tag === tags.preload) onEnd(...end);
    else clock.after(rttMs, () => onEnd(...end));
  };
  return loadClient(system, target, {
    settings: job.settings,
    timeoutMs: job.timeoutMs,
    clock,
    hasDistances: job.places !== undefined,
    onEnd: rttMs === 0 ? onEnd : onDistantEnd,
  });
}

function begin(state: PoolState, index: number, dueNs: number): void {
  const name = state.drawName();
  const slot = take(state, index, tags[name]);
  slot.dueNs = dueNs;
  slot.key = name === 'insert' ? state.inserted.take() : state.drawKey();
  if (name === 'write' || name === 'insert') {
    write(state, slot, slot.tag);
    return;
  }
  if (name === 'read') {
    read(state, slot, tags.read);
    return;
  }
  slot.value = -1;
  state.options.encoder.invoke(slot.tag, slot);
  slot.dueNs = -1;
  if (name === 'scan' && state.sendsScans) {
    scan(state, slot);
    return;
  }
  slot.partsLeft = name === 'modify' ? 1 : scanLength(state, slot.key) - 1;
  read(state, slot, tags.readPart);
}

function take(state: PoolState, index: number, tag: number): Slot {
  const slot = state.slots[index];
  if (slot === undefined || slot.isBusy) throw new Error(`expected client ${index} to be idle`);
  slot.isBusy = true;
  slot.tag = tag;
  slot.partsLeft = 0;
  state.busy++;
  return slot;
}

function read({ options: { encoder } }: PoolState, slot: Slot, tag: number): void {
  slot.partTag = tag;
  slot.value = -1;
  encoder.invoke(tag, slot);
  slot.sentNs = encoder.lastNs;
  slot.client.read(keyTextOf(slot.key));
}

/** Sends a scan that has been recorded. Its result is checked as a read of each key. */
function scan(state: PoolState, slot: Slot): void {
  const { client, key: first } = slot;
  if (client.scan === undefined) throw new Error('expected a client that can scan');
  const length = scanLength(state, first);
  slot.partTag = slot.tag;
  slot.sentNs = state.options.encoder.lastNs;
  client.scan(keyTextOf(first), keyTextOf(first + length - 1), (found) => {
    slot.scanned = Array.from({ length }, (_, offset) => {
      const text = found.get(keyTextOf(first + offset)) ?? null;
      return text === null ? -1 : state.values.numberOf(text);
    });
  });
}

function write(state: PoolState, slot: Slot, tag: number): void {
  const { encoder, job } = state.options;
  slot.partTag = tag;
  slot.value = state.written++ * job.threads + job.thread;
  encoder.invoke(tag, slot);
  slot.sentNs = encoder.lastNs;
  slot.client.write(keyTextOf(slot.key), state.values.textOf(slot.value));
}

/** Handles a successful response. A scan or modify may have further parts. */
function onSuccess(state: PoolState, slot: Slot, result: string | null): void {
  const { encoder } = state.options;
  const isRead = slot.partTag === tags.read || slot.partTag === tags.readPart;
  const found = !isRead || result === null ? -1 : state.values.numberOf(result);
  encoder.ok(slot.partTag, slot.index, found);
  slot.failures = 0;
  if (slot.scanned !== null) encoder.scanned(slot, slot.scanned);
  slot.scanned = null;
  if (slot.partsLeft > 0) {
    nextPart(state, slot);
    return;
  }
  if (slot.partTag !== slot.tag) encoder.ok(slot.tag, slot.index, -1);
  if (slot.tag !== tags.preload) state.tally.ok++;
  free(state, slot, true);
}

function nextPart(state: PoolState, slot: Slot): void {
  slot.partsLeft--;
  if (slot.tag === tags.modify) {
    write(state, slot, tags.writePart);
    return;
  }
  slot.key++;
  read(state, slot, tags.readPart);
}

function onFailure(state: PoolState, slot: Slot, loss: UnsuccessfulCompletion): void {
  const { encoder } = state.options;
  encoder.lost(slot.partTag, slot.index, loss);
  // A modify takes the outcome of its unsuccessful part: indeterminate or failed.
  if (slot.partTag !== slot.tag) encoder.lost(slot.tag, slot.index, loss);
  if (slot.tag !== tags.preload && loss.reason !== 'mismatch') state.tally.errors++;
  slot.failures++;
  // Fail over to the next node, as a cluster-aware client would.
  slot.target++;
  reconnect(state, slot);
  free(state, slot, false);
}

function reconnect(state: PoolState, slot: Slot): void {
  slot.client.close();
  slot.client = connect(state, slot.index, slot.target);
}

function free(state: PoolState, slot: Slot, isOk: boolean): void {
  if (slot.tag === tags.insert) state.inserted.finish(slot.key, isOk);
  slot.isBusy = false;
  state.busy--;
  state.options.onFree(slot.index, isOk, isOk ? 0 : backoffMs(slot.failures));
}

function sweep({ slots, options: { job } }: PoolState, nowNs: number): void {
  for (const slot of slots) {
    if (!slot.isBusy || nowNs - slot.sentNs < job.timeoutMs * 1e6) continue;
    slot.client.abandon(`no answer within ${job.timeoutMs} ms`);
  }
}

/** Chooses a uniform scan length, as in YCSB, limited by the last key. */
function scanLength({ scanLengths, inserted }: PoolState, from: number): number {
  return Math.max(1, Math.min(scanLengths.int(1, maxScanLength), inserted.count() - from));
}

/** Exponential backoff, so that clients do not flood a node that is down. */
function backoffMs(failures: number): number {
  return Math.min(100, 5 * 2 ** Math.min(failures - 1, 10));
}
