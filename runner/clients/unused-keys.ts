import type { Cluster, Node, WorldName } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Json } from '../../core/json.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { Client, ConnectOptions, System } from '../../core/system/system.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { isEmpty } from './empty-value.ts';
import type { Key, Op, Outcome } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Rng } from '../../core/math/rng.ts';
import { UsageError } from '../../core/failure.ts';
import { messageOf } from '../../core/message-of.ts';

/** The size of a run's key range, which is more than a run uses. */
export const keysPerRun = 100_000;
/** The number of a run's first keys, all of which are read before it begins. */
export const precheckedKeys = 100;
/** Beyond those, keys are sampled at intervals of 10 %, so that no whole table fits in between. */
const sampledKeys = [
  ...Array.from({ length: precheckedKeys }, (_, key) => key),
  ...Array.from({ length: 72 }, (_, step) => Math.floor(precheckedKeys * 1.1 ** step)),
];
/** Enough to notice that `setup` has begun to write keys since an earlier search. */
const spotCheckedKeys = [0, 1, 2, 10, 50];
/** Enough to notice the data of an earlier run. */
const firstKeys = [0, 1, 2];
const maxReaders = 10;
/**
 * Keys are drawn from these spans, which tables rarely reach. All keys have ten digits, so they sort
 * alike as numbers and as texts, and they fit a service that stores them as 32-bit integers.
 */
const runKeys = { min: 1_000_000_000, max: 2_000_000_000 };
const smokeKeys = { min: 2_100_000_000, max: 2_147_000_000 };
/** If this many random ranges seem to be in use, the client misreads a missing key. */
const maxRanges = 20;
/** Two keys above those of all runs and baselines. */
const untouchedKeys = [2 ** 31 - 7, 2 ** 31 - 3] as const;
/** A proxy such as nginx avoids a backend for 10 s after one failure. */
const defaultMaxOutageMs = 15_000;
const outagePollMs = 200;
/** With fewer, a system that fails some reads by chance would seem to have an unreadable key in every range. */
const maxAttemptsPerKey = 6;

export interface KeyOptions extends ConnectOptions {
  readonly system: System;
  readonly cluster: Cluster;
  readonly workload?: Pick<Workload, 'operations' | 'probe'> | undefined;
  /** Chooses among the ranges. */
  readonly rng: Rng;
  /** A simulation changes no real data. Default: false. */
  readonly isSimulated?: boolean;
  /** How many of the first keys must be read, because nothing checks them later. Default: 100. */
  readonly count?: number;
  /** How many clients may read at once. Default: 1. */
  readonly concurrency?: number;
  /** Whether a search has found the first range unused in a cluster that was set up in the same way. */
  readonly hasUnusedKeys?: boolean | undefined;
  /** For how long the system may serve no read. Default: 15 s. */
  readonly maxOutageMs?: number;
  /** Called with what the search is doing. */
  readonly onProgress?: (message: string) => void;
}

export interface KeyStart {
  readonly firstKey: number;
  /** Whether a read reports an unwritten key as empty, so that the run can check further keys. */
  readonly readsAbsentKeys: boolean;
  /** Whether a read's result is that of an unused key. */
  readonly isUnused: (value: Json) => boolean;
}

/** The system stopped serving reads during the search for unused keys. */
export class OutageError extends Error {
  readonly durationMs: number;
  /** The last read that succeeded, and those that failed since. */
  readonly reads: readonly SearchRead[];

  constructor(system: string, durationMs: number, reads: readonly SearchRead[]) {
    const last = reads.at(-1)?.outcome;
    const error =
      last === undefined || last.phase === 'ok' ? '' : ` (the last error: ${last.error})`;
    super(
      `expected ${system} to serve reads before any fault, but it stopped and served none ` +
        `for ${Math.round(durationMs / 1000)} s${error}; see the logs of its nodes`,
    );
    this.durationMs = durationMs;
    this.reads = reads;
  }
}

export interface SearchRead {
  readonly node: NodeId;
  readonly op: Op;
  readonly outcome: Outcome;
}

/** Draws the start of the few keys that a smoke test uses. No run has them. */
export function drawSmokeKey(rng: Rng): number {
  return rng.int(smokeKeys.min, smokeKeys.max);
}

/** Moves a workload's key into the range that begins at `firstKey`. A number keeps its type, also if that is text. */
export function shiftKey(key: Key, firstKey: number): Key {
  if (typeof key === 'number') return firstKey + key;
  return /^\d{1,9}$/.test(key) ? String(firstKey + Number(key)) : `${firstKey}-${key}`;
}

/**
 * Throws if an update would reach an object that dtest did not create. Any real node may keep its data
 * in a database that outlives it, and only a key keeps dtest's data apart from what is there.
 */
export function assertUpdatesHaveKeys(
  { driver, traits }: System,
  world: WorldName,
  { operations, reads = ['read'] }: Pick<Workload, 'operations' | 'reads'>,
): void {
  const { hasRealProcesses, startsNodes } = worldTraits[world];
  const startsEmpty = startsNodes && (!traits.mayHoldOldKeys || traits.isInMemory);
  if (!hasRealProcesses || startsEmpty || traits.declaresKeys) return;
  driver.rehearseUpdates?.();
  // A new identifier replaces nothing. In an existing cluster, it would still lack the run's prefix.
  const harmless = startsNodes ? [...reads, 'generate'] : reads;
  const updates = operations.filter((op) => !harmless.includes(op));
  if (!startsNodes && traits.hidesKeyUse && updates.length > 0) {
    throw new UsageError(
      `expected \`hasKeys\` in the system file, because dtest cannot see whether a \`program\` client uses its keys, and ${updates.join(' and ')} could change data that dtest did not create. ` +
        'Set `hasKeys: true` if every operation acts only on its key. If the service has only one object, and dtest may destroy its content, set `hasKeys: false`',
    );
  }
  const keyless = updates.filter((op) => driver.ignoresKeys?.([op]) === true);
  if (keyless.length === 0) return;
  throw new UsageError(
    `expected every update to have a key, but ${keyless.join(' and ')} could change data that dtest did not create. ` +
      'Put {key} into the request, or read `key` in the function, or set `hasKeys: true` if the update is harmless. If the service has only one object, and dtest may destroy its content, set `hasKeys: false`',
  );
}

/**
 * Finds an unused key range. A database beside the nodes outlives them, with its owner's rows and
 * the values of earlier runs. Writing there would destroy data, and reading would look like a
 * violation. Rejects if every range that it tries is in use.
 */
export async function findUnusedKeys(options: KeyOptions): Promise<KeyStart> {
  const { system, cluster } = options;
  const unchecked = { readsAbsentKeys: false, isUnused: isNull };
  if (!system.traits.mayHoldOldKeys || cluster.keyPrefix !== undefined)
    return { ...unchecked, firstKey: 0 };
  const candidates = listCandidates(options);
  const [first = 0] = candidates;
  if (!system.driver.operations.includes('read')) return { ...unchecked, firstKey: first };
  await using stack = new AsyncDisposableStack();
  const reader = stack.use(createReader(options));
  const others = Array.from({ length: Math.min(options.concurrency ?? 1, maxReaders) - 1 }, () =>
    stack.use(createReader(options)),
  );
  options.onProgress?.('looking for unused keys');
  const controlKey = await findReadableKey(reader, candidates.slice(0, 2));
  const readsAbsentKeys = controlKey !== undefined;
  if (system.driver.ignoresKeys?.(['read']) === true) {
    const hasOneObject = system.driver.ignoresKeys(system.driver.operations) === true;
    return { ...unchecked, firstKey: hasOneObject ? 0 : first };
  }
  const readers = [reader, ...others].map((each) =>
    controlKey === undefined ? each : outlastOutages(each, controlKey, options),
  );
  let learning: Promise<KeyStart['isUnused']> | undefined;
  const isFree = async (value: Json | undefined, through: Reader): Promise<boolean> => {
    // If some keys can be read, a key that cannot may hold a row in another format.
    if (value === undefined) return !readsAbsentKeys;
    return value === null || (await (learning ??= learnUnusedValue(options, through)))(value);
  };
  const isThorough = readsAbsentKeys && !system.traits.startsProcessPerOperation;
  // Without a thorough search, only keys that tables rarely reach are safe.
  for (const firstKey of candidates.filter((key) => isThorough || key > 0)) {
    const keys = isThorough ? listSampledKeys(firstKey, options) : firstKeys;
    const stored = keys.map((key) => firstKey + key);
    if (await areAllFree(stored, readers, isFree, options))
      return { firstKey, readsAbsentKeys, isUnused: (await learning) ?? isNull };
  }
  throw new Error(
    'expected unused keys, but in each range that dtest tried, a key had a value or could not be read; ' +
      `dtest try shows the responses. If ${system.name} keeps the data of earlier runs, ` +
      'empty it in `setup`. If its client returns anything but null for a missing key, ' +
      'select the value, as in `-> value`, or add an `absent` condition. ' +
      'If it has only one object, set `hasKeys: false`',
  );
}

/** Lists the starts of the ranges to try. A simulation prefers the keys of its history. */
function listCandidates({ rng, isSimulated }: KeyOptions): readonly number[] {
  const drawn = Array.from(
    { length: maxRanges },
    () => keysPerRun * rng.int(runKeys.min / keysPerRun, runKeys.max / keysPerRun),
  );
  return isSimulated === true ? [0, ...drawn] : drawn;
}

function listSampledKeys(firstKey: number, options: KeyOptions): readonly number[] {
  const { hasUnusedKeys, count = 0 } = options;
  if (hasUnusedKeys === true && firstKey === 0) return spotCheckedKeys;
  const all = Array.from({ length: count }, (_, key) => key);
  return [...all, ...sampledKeys.filter((key) => key >= count)];
}

function isNull(value: Json): boolean {
  return value === null;
}

async function findReadableKey(
  reader: Reader,
  keys: readonly number[],
): Promise<number | undefined> {
  for (const key of keys) if ((await reader.valueAt(key)) !== undefined) return key;
  return undefined;
}

/**
 * Distinguishes an unreadable key from an outage: a failed read is repeated once the control key,
 * which was readable before, can be read again.
 */
function outlastOutages(reader: Reader, controlKey: number, options: KeyOptions): Reader {
  const { clock, system, maxOutageMs = defaultMaxOutageMs } = options;
  const awaitControlKey = async (startNs: number): Promise<void> => {
    const failedNs = clock.nowNs();
    while ((await reader.valueAt(controlKey)) === undefined) {
      const durationMs = (clock.nowNs() - startNs) / 1e6;
      if (durationMs >= maxOutageMs) throw new OutageError(system.name, durationMs, reader.reads);
      // A long outage costs few attempts, and the last one comes at the limit.
      const pauseMs = Math.max(outagePollMs, (clock.nowNs() - failedNs) / 8e6);
      await clock.sleep(Math.min(pauseMs, maxOutageMs - durationMs));
    }
  };
  return {
    ...reader,
    async valueAt(key) {
      for (let attempt = 1; ; attempt++) {
        const startNs = clock.nowNs();
        const value = await reader.valueAt(key);
        if (value !== undefined || attempt === maxAttemptsPerKey) return value;
        await awaitControlKey(startNs);
      }
    },
  };
}

/**
 * Learns what an unused key reads as, from two keys that nothing uses. A counter may read as 0, and
 * the objects of a custom workload may start in any state, such as `{ seats: 10 }`. But where a
 * missing key reads as null, a key that holds 0 is somebody's row.
 */
async function learnUnusedValue(
  { workload }: KeyOptions,
  reader: Reader,
): Promise<KeyStart['isUnused']> {
  const initial = (await reader.valueAt(untouchedKeys[0])) ?? null;
  const mayStartFilled =
    workload?.probe === undefined && workload?.operations.includes('read') === true;
  if (!mayStartFilled && !isEmpty(initial)) return isNull;
  if (!sameData(initial, (await reader.valueAt(untouchedKeys[1])) ?? null)) return isNull;
  return (value) => value === null || sameData(value, initial);
}

async function areAllFree(
  keys: readonly number[],
  readers: readonly Reader[],
  isFree: (value: Json | undefined, through: Reader) => Promise<boolean>,
  { isSimulated = false }: KeyOptions,
): Promise<boolean> {
  const unread = keys.values();
  let areFree = true;
  const readKeys = async (reader: Reader): Promise<void> => {
    for (let next = unread.next(); next.done !== true && areFree; next = unread.next()) {
      if (!(await isFree(await reader.valueAt(next.value), reader))) areFree = false;
    }
    // A server with a worker for each connection would never get to the other readers.
    if (!isSimulated) await reader.disconnect();
  };
  await Promise.all(readers.map(readKeys));
  return areFree;
}

interface Reader {
  /** Its last read that succeeded, and those that have failed since. */
  readonly reads: readonly SearchRead[];
  /** Resolves with undefined if no node returns the key. */
  valueAt(key: number): Promise<Json | undefined>;
  /** Closes its connections. A further read opens others. */
  disconnect(): Promise<void>;
}

/**
 * Creates a reader that tries each node in turn, since some may reject reads. The last successful
 * node comes first.
 */
function createReader(options: KeyOptions): Reader & AsyncDisposable {
  const clients = new Map<Node, Client>();
  let nodes = listClientNodes(options.system, options.cluster.nodes);
  const reads: SearchRead[] = [];
  const send = async (node: Node, op: Op): Promise<Outcome> => {
    try {
      const client = clients.get(node) ?? (await options.system.driver.connect(node, options));
      clients.set(node, client);
      return await client.invoke(op);
    } catch (error) {
      return { phase: 'fail', reason: 'unreachable', error: messageOf(error) };
    }
  };
  const read = async (node: Node, key: number): Promise<Json | undefined> => {
    const op = { op: 'read', key, value: null };
    const outcome = await send(node, op);
    if (outcome.phase === 'ok') reads.length = 0;
    reads.push({ node: node.id, op, outcome });
    return outcome.phase === 'ok' ? outcome.value : undefined;
  };
  const disconnect = async (): Promise<void> => {
    const closing = [...clients.values()].map((client) => client[Symbol.asyncDispose]());
    clients.clear();
    await Promise.allSettled(closing);
  };
  return {
    reads,
    disconnect,
    async valueAt(key) {
      for (const node of nodes) {
        const value = await read(node, key);
        if (value === undefined) continue;
        if (node !== nodes[0]) nodes = [node, ...nodes.filter((other) => other !== node)];
        return value;
      }
      return undefined;
    },
    [Symbol.asyncDispose]: disconnect,
  };
}
