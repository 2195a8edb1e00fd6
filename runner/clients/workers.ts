import type { Cluster, Node } from '../../core/cluster.ts';
import type { Clock } from '../../core/clock.ts';
import type { Op, OpStage, Outcome } from '../../core/event.ts';
import type { Draw } from '../../core/generator.ts';
import { messageOf } from '../../core/message-of.ts';
import type { NodeId } from '../../core/node-id.ts';
import { listClientNodes } from '../../core/roles.ts';
import type { Settings } from '../../core/settings.ts';
import type { Client, System } from '../../core/system.ts';
import type { GuardedSend } from './key-guard.ts';
import type { OpSource } from './op-source.ts';
import type { Recorder } from '../recorder.ts';

/** Gives workers their operations and receives the events. */
export type WorkSource = Pick<OpSource, 'take' | 'update'>;

/** The clients of a run. Each worker is bound to a node and performs one operation at a time. */
export interface Workers extends AsyncDisposable {
  /** The nodes that workers can be bound to. */
  readonly nodes: readonly NodeId[];
  /** Opens the clients that can be opened now; the others open on first use. Rejects if none opens. */
  connect(): Promise<void>;
  /** Performs and records the operations of a source; resolves when every worker has finished. */
  work(source: WorkSource, recorder: Recorder, stage?: OpStage): Promise<void>;
  /** Performs one operation without recording it. The worker must be idle. */
  send(worker: number, op: Op): Promise<Outcome>;
  nodeOf(worker: number): NodeId;
  /**
   * Binds the workers to the next nodes if there are fewer workers than nodes. Their current nodes
   * may all be followers that reject requests.
   */
  rotate(): Promise<void>;
  /** Raises the timeout to at least 2 s: a short one may be all that keeps a slow cluster from responding. */
  extendTimeout(): Promise<void>;
}

export interface WorkersOptions {
  readonly cluster: Cluster;
  readonly system: System;
  readonly concurrency: number;
  readonly timeoutMs: number;
  readonly settings: Settings;
  readonly clock: Clock;
  /** The start of the run's keys. Default: 0. */
  readonly firstKey?: number;
  /** Sends operations if keys may hold existing data. */
  readonly guarded?: GuardedSend | undefined;
}

interface Worker {
  readonly index: number;
  node: Node;
  /** Changes after an indeterminate operation, because that process may never finish. */
  process: number;
  client: Client | undefined;
  failuresInRow: number;
  /** Whether its last recorded operation was an error, which a mismatch is not. */
  hadError: boolean;
}

const extendedTimeoutMs = 2000;

/** Creates the client workers of a run. */
export function createWorkers(options: WorkersOptions): Workers {
  let { timeoutMs } = options;
  const nodes = listClientNodes(options.system, options.cluster.nodes);
  const nodeAt = (place: number): Node => nodes[place % nodes.length] as Node;
  const workers = Array.from({ length: options.concurrency }, (_, index): Worker => {
    return {
      index,
      node: nodeAt(index),
      process: index,
      client: undefined,
      failuresInRow: 0,
      hadError: false,
    };
  });
  const dropClients = async (): Promise<void> => {
    await Promise.all(workers.map((worker) => dropClient(worker)));
  };
  return {
    nodes: nodes.map(({ id }) => id),
    async connect() {
      const opening = workers.map(async (worker) => {
        worker.client = await open(worker, options);
      });
      const opened = await Promise.allSettled(opening);
      const [first] = opened.filter((each) => each.status === 'rejected');
      if (first === undefined || opened.some((each) => each.status === 'fulfilled')) return;
      throw new Error(
        `expected clients of nodes that are ready, but none could be opened: ${messageOf(first.reason)}`,
      );
    },
    async work(source, recorder, stage) {
      const work = { ...options, timeoutMs, recorder, stage };
      await Promise.all(workers.map((worker) => runWorker(worker, source, work)));
    },
    async send(index, op) {
      const worker = workers[index] as Worker;
      const outcome = await invoke(worker, { op }, { ...options, timeoutMs });
      if (outcome.phase === 'info') await dropClient(worker);
      return outcome;
    },
    nodeOf: (index) => (workers[index] as Worker).node.id,
    async rotate() {
      if (workers.length >= nodes.length) return;
      await dropClients();
      for (const worker of workers) {
        worker.node = nodeAt(nodes.indexOf(worker.node) + workers.length);
      }
    },
    async extendTimeout() {
      if (timeoutMs >= extendedTimeoutMs) return;
      timeoutMs = extendedTimeoutMs;
      await dropClients();
    },
    [Symbol.asyncDispose]: dropClients,
  };
}

interface Work extends WorkersOptions {
  readonly recorder: Recorder;
  readonly stage: OpStage | undefined;
}

async function runWorker(worker: Worker, source: WorkSource, options: Work): Promise<void> {
  for (;;) {
    const draw = await source.take(worker.index);
    if (draw === null) return;
    const outcome = await perform(worker, draw, source, options);
    worker.failuresInRow = outcome.phase === 'ok' ? 0 : worker.failuresInRow + 1;
    const delayMs = getBackoffMs(worker.failuresInRow);
    if (delayMs > 0) await options.clock.sleep(delayMs);
  }
}

/**
 * Returns the backoff. A node that rejects at once would otherwise get thousands of requests per
 * second.
 */
function getBackoffMs(failuresInRow: number): number {
  return failuresInRow < 3 ? 0 : Math.min(200, 5 * 2 ** (failuresInRow - 3));
}

async function perform(
  worker: Worker,
  draw: Draw,
  source: WorkSource,
  options: Work,
): Promise<Outcome> {
  const { recorder, concurrency, stage } = options;
  const node = options.system.traits?.asksAllNodes === true ? undefined : worker.node.id;
  const call = { process: worker.process, op: draw.op, node, stage };
  source.update(recorder.invocation(call, draw.dueNs));
  const outcome = await invoke(worker, draw, options);
  worker.hadError = outcome.phase !== 'ok' && outcome.reason !== 'mismatch';
  if (outcome.phase === 'info') {
    worker.process += concurrency;
    await dropClient(worker);
  }
  source.update(recorder.completion(call, outcome));
  return outcome;
}

function open(
  { node, index }: Worker,
  { system, settings, timeoutMs, clock }: WorkersOptions,
): Promise<Client> {
  return system.driver.connect(node, { timeoutMs, settings, clock, name: `worker ${index}` });
}

async function invoke(worker: Worker, { op }: Draw, options: WorkersOptions): Promise<Outcome> {
  const { timeoutMs, clock } = options;
  try {
    if (mayBeDown(worker, options)) await assertAcceptsConnections(worker.node);
    worker.client ??= await open(worker, options);
  } catch (error) {
    return {
      phase: 'fail',
      reason: 'unreachable',
      error: `not connected: ${messageOf(error)}`,
    };
  }
  const { client } = worker;
  // Clients enforce their own timeout. The run must continue even if one does not.
  let cancel = (): void => undefined;
  try {
    return await new Promise<Outcome>((resolve, reject) => {
      const overdue: Outcome = {
        phase: 'info',
        reason: 'timeout',
        error: 'the client did not keep its deadline',
      };
      cancel = clock.after(2 * timeoutMs + 1000, () => resolve(overdue));
      const kept = toStoredKey(op, options);
      const sent = options.guarded?.(client, kept) ?? client.invoke(kept);
      sent.then(resolve, reject);
    });
  } catch (error) {
    return {
      phase: 'info',
      reason: 'unclear',
      error: `the client threw an error: ${messageOf(error)}`,
    };
  } finally {
    cancel();
  }
}

/** Whether a proxy may be hiding that the worker's node is down. */
function mayBeDown({ node, client, hadError }: Worker, { system }: WorkersOptions): boolean {
  if (node.refusesConnections === undefined || system.traits?.asksAllNodes === true) return false;
  return client === undefined || hadError;
}

async function assertAcceptsConnections(node: Node): Promise<void> {
  // If the query fails, the client's own outcome is still correct.
  const isRefused = await node.refusesConnections?.().catch(() => false);
  if (isRefused === true) throw new Error(`no process of ${node.id} listens`);
}

/** Maps an operation's key into the run's key range, if the cluster may hold other data. */
function toStoredKey(op: Op, { cluster: { keyPrefix }, firstKey = 0 }: WorkersOptions): Op {
  if (keyPrefix !== undefined) return { ...op, key: `${keyPrefix}${op.key ?? ''}` };
  // A transaction names its own keys, relative to this one.
  const { key = 0 } = op;
  return typeof key === 'number' && firstKey > 0 ? { ...op, key: key + firstKey } : op;
}

async function dropClient(worker: Worker): Promise<void> {
  const { client } = worker;
  worker.client = undefined;
  try {
    await client?.[Symbol.asyncDispose]();
  } catch {
    // A client that cannot even close was broken before; its outcome has been recorded.
  }
}
