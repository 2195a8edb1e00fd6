import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Json } from '../../core/json.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { Client, ConnectOptions, System } from '../../core/system/system.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { isEmpty } from './empty-value.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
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
const maxReaders = 10;
/** Services may store keys as 32-bit integers. */
const maxRuns = 2 ** 14;
/** Two keys above those of all runs and baselines. */
const untouchedKeys = [2 ** 31 - 7, 2 ** 31 - 3] as const;
/** A proxy such as nginx avoids a backend for 10 s after one failure. */
const defaultMaxOutageMs = 15_000;
const outagePollMs = 200;

export interface KeyOptions extends ConnectOptions {
  readonly system: System;
  readonly cluster: Cluster;
  readonly workload?: Pick<Workload, 'operations' | 'probe'> | undefined;
  /** How many clients may read at once. Default: 1. */
  readonly concurrency?: number;
  /** Whether a search has found the first range unused in a cluster that was set up in the same way. */
  readonly hasUnusedKeys?: boolean | undefined;
  /** For how long the system may serve no read. Default: 15 s. */
  readonly maxOutageMs?: number;
  /** Called with what the search is doing. */
  readonly onProgress?: (message: string) => void;
}

/** Whether the run's keys may already hold data, and dtest can read them. */
function mayMeetOldKeys({ system, cluster }: Pick<KeyOptions, 'system' | 'cluster'>): boolean {
  const isFresh = system.traits?.mayHoldOldKeys !== true || cluster.keyPrefix !== undefined;
  return !isFresh && system.driver.operations.includes('read');
}

export interface KeyStart {
  readonly firstKey: number;
  /** Whether a read reports an unwritten key as empty, so that the run can check further keys. */
  readonly readsAbsentKeys: boolean;
  /** Whether a read's result is that of an unused key, if such a result need not be empty. */
  readonly isUnused?: (value: Json) => boolean;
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

/**
 * Finds an unused key range. A database beside the nodes outlives them, with its owner's rows and
 * the values of earlier runs, and reading those would look like a violation. Rejects if every range
 * is in use.
 */
export async function findUnusedKeys(options: KeyOptions): Promise<KeyStart> {
  if (!mayMeetOldKeys(options)) return { firstKey: 0, readsAbsentKeys: false };
  await using stack = new AsyncDisposableStack();
  const reader = stack.use(createReader(options));
  const others = Array.from({ length: Math.min(options.concurrency ?? 1, maxReaders) - 1 }, () =>
    stack.use(createReader(options)),
  );
  options.onProgress?.('looking for unused keys');
  const controlKey = await findReadableKey(reader, [0, keysPerRun]);
  const readsAbsentKeys = controlKey !== undefined;
  if (options.system.driver.ignoresKeys?.(['read']) === true) {
    return { firstKey: 0, readsAbsentKeys: false };
  }
  const isUnused = await learnInitialValue(options, reader);
  const isSlow = options.system.traits?.startsProcessPerOperation === true;
  const search = readsAbsentKeys && !isSlow ? fullSearch : highRangeSearch;
  const readers = [reader, ...others].map((each) =>
    controlKey === undefined ? each : outlastOutages(each, controlKey, options),
  );
  const run = await firstUnusedRun(search, (each) => {
    options.onProgress?.(`looking for unused keys from ${each * keysPerRun}`);
    const isKnown = options.hasUnusedKeys === true && each === 0;
    const keys = isKnown ? spotCheckedKeys : search.sampledKeys;
    return isRangeUsed(each, { ...search, sampledKeys: keys, isUnused }, readers);
  });
  if (run !== null)
    return { firstKey: run * keysPerRun, readsAbsentKeys, ...(isUnused && { isUnused }) };
  throw new Error(
    'expected unused keys, but every key that dtest read has a value, or could not be read; ' +
      `dtest try shows the responses. If ${options.system.name} keeps the data of earlier runs, ` +
      'empty it in `setup`. If its client returns anything but null for a missing key, ' +
      'select the value, as in `-> value`, or add an `absent` condition. ' +
      'If it has only one object, set `hasKeys: false`',
  );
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
  return {
    reads: reader.reads,
    async valueAt(key) {
      const startNs = clock.nowNs();
      const value = await reader.valueAt(key);
      if (value !== undefined) return value;
      const failedNs = clock.nowNs();
      while ((await reader.valueAt(controlKey)) === undefined) {
        const durationMs = (clock.nowNs() - startNs) / 1e6;
        if (durationMs >= maxOutageMs) throw new OutageError(system.name, durationMs, reader.reads);
        // A long outage costs few attempts, and the last one comes at the limit.
        const pauseMs = Math.max(outagePollMs, (clock.nowNs() - failedNs) / 8e6);
        await clock.sleep(Math.min(pauseMs, maxOutageMs - durationMs));
      }
      return await reader.valueAt(key);
    },
  };
}

/**
 * The objects of a custom workload may start in any state, such as `{ seats: 10 }`. If two keys that
 * nothing uses read the same, resolves with a test for that state.
 */
async function learnInitialValue(
  { workload }: KeyOptions,
  reader: Reader,
): Promise<KeyStart['isUnused']> {
  if (workload?.probe !== undefined || workload?.operations.includes('read') !== true)
    return undefined;
  const initial = await reader.valueAt(untouchedKeys[0]);
  if (initial === undefined || isEmpty(initial)) return undefined;
  if (!sameData(initial, (await reader.valueAt(untouchedKeys[1])) ?? null)) return undefined;
  return (value) => sameData(value, initial);
}

interface Search {
  readonly isUnused?: KeyStart['isUnused'] | undefined;
  readonly firstRun: number;
  readonly maxRuns: number;
  readonly sampledKeys: readonly number[];
  /** Whether a key that no node returns counts as used. */
  readonly isSilenceUsed: boolean;
}

/** If some keys can be read, a key that cannot may hold a row in another format. */
const fullSearch: Search = { firstRun: 0, maxRuns, sampledKeys, isSilenceUsed: true };
/**
 * Some services return an error for an unwritten key, just as for a row in another format. The run
 * then uses high keys, which are rarely taken, and checks only for the data of earlier runs. So
 * does a run whose reads are too slow for the full search.
 */
const highRangeSearch: Search = {
  firstRun: maxRuns,
  maxRuns: maxRuns / 4,
  sampledKeys: [0, 1, 2],
  isSilenceUsed: false,
};

/** Returns the index of the first unused range, or null if there is none. */
async function firstUnusedRun(
  search: Search,
  isUsed: (run: number) => Promise<boolean>,
): Promise<number | null> {
  const { firstRun } = search;
  if (!(await isUsed(firstRun))) return firstRun;
  let [used, unused] = [0, 1];
  while (await isUsed(firstRun + unused)) {
    [used, unused] = [unused, 2 * unused];
    if (unused > search.maxRuns) return null;
  }
  while (unused - used > 1) {
    const middle = Math.floor((used + unused) / 2);
    if (await isUsed(firstRun + middle)) used = middle;
    else unused = middle;
  }
  return firstRun + unused;
}

async function isRangeUsed(
  run: number,
  search: Search,
  readers: readonly Reader[],
): Promise<boolean> {
  const { isUnused = isEmpty, isSilenceUsed } = search;
  const unread = [...search.sampledKeys];
  let isUsed = false;
  const readKeys = async (reader: Reader): Promise<void> => {
    for (let key = unread.shift(); key !== undefined && !isUsed; key = unread.shift()) {
      const value = await reader.valueAt(run * keysPerRun + key);
      if (value === undefined ? isSilenceUsed : !isUnused(value)) isUsed = true;
    }
  };
  await Promise.all(readers.map(readKeys));
  return isUsed;
}

interface Reader {
  /** Its last read that succeeded, and those that have failed since. */
  readonly reads: readonly SearchRead[];
  /** Resolves with undefined if no node returns the key. */
  valueAt(key: number): Promise<Json | undefined>;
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
  return {
    reads,
    async valueAt(key) {
      for (const node of nodes) {
        const value = await read(node, key);
        if (value === undefined) continue;
        if (node !== nodes[0]) nodes = [node, ...nodes.filter((other) => other !== node)];
        return value;
      }
      return undefined;
    },
    async [Symbol.asyncDispose]() {
      const closing = [...clients.values()].map((client) => client[Symbol.asyncDispose]());
      await Promise.allSettled(closing);
    },
  };
}
