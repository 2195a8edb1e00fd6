import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { Op, OpStage, Outcome } from '../../core/history/event.ts';
import type { Draw } from '../../core/workload/generator.ts';
import { messageOf } from '../../core/message-of.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { Client, System, Timeout } from '../../core/system/system.ts';
import type { GuardedSend } from './key-guard.ts';
import {
  type LateResponses,
  type WorkloadTraits,
  createLateResponses,
  mayCompleteLate,
  missedDeadline,
} from './late-responses.ts';
import type { OpSource } from './op-source.ts';
import type { Call, Recorder } from '../recorder.ts';
import { shiftKey } from './unused-keys.ts';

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
  /**
   * Completes the operations that timed out in the main phase or in `resume`, and are still open.
   * Their responses get a little more time, unless the run has been stopped.
   */
  awaitLateResponses(stopped: AbortSignal): Promise<void>;
  /** Performs one operation without recording it. The worker must be idle. With `isUnguarded`, its key is not read first. */
  send(worker: number, op: Op, options?: { readonly isUnguarded?: boolean }): Promise<Outcome>;
  /** Performs and records one operation of the main phase on a new connection, whatever the workers are doing. */
  sendBeside(node: NodeId, op: Op, recorder: Recorder): Promise<void>;
  nodeOf(worker: number): NodeId;
  /**
   * Binds the workers to the next nodes if there are fewer workers than nodes. Their current nodes
   * may all be followers that reject requests.
   */
  rotate(): Promise<void>;
  /** Binds each worker to the node that takes the place of its own. */
  move(mapping: (node: NodeId) => NodeId): Promise<void>;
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
  /** Decides which operations may complete after their timeout. Default: none may. */
  readonly workload?: WorkloadTraits;
}

interface Worker {
  readonly index: number;
  node: Node;
  /** Changes after an indeterminate operation, because that process may never finish. */
  process: number;
  /** The highest process that has been numbered after it. */
  lastProcess: number;
  client: Client | undefined;
  failuresInRow: number;
  /** Whether its last recorded operation was an error, which a mismatch is not. */
  hadError: boolean;
  /** Handles the timeout of its current operation. */
  onTimeout: (timeout: Timeout) => void;
}

const extendedTimeoutMs = 2000;
/** Once the cluster is healthy, a response that is still to come rarely takes longer. */
const lateGraceMs = 2000;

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
      lastProcess: index,
      client: undefined,
      failuresInRow: 0,
      hadError: false,
      onTimeout: abortAtTimeout,
    };
  });
  const late = createLateResponses(options.clock);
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
      const work = { ...options, timeoutMs, recorder, stage, late };
      await Promise.all(workers.map((worker) => runWorker(worker, source, work)));
    },
    awaitLateResponses: (stopped) => late.finish(stopped.aborted ? 0 : lateGraceMs),
    async send(index, op, { isUnguarded = false } = {}) {
      const worker = workers[index] as Worker;
      const guarded = isUnguarded ? undefined : options.guarded;
      const outcome = await invoke(worker, { op }, { ...options, timeoutMs, guarded });
      if (outcome.phase === 'info') await dropClient(worker);
      return outcome;
    },
    async sendBeside(id, op, recorder) {
      const owner = (workers.find(({ node }) => node.id === id) ?? workers[0]) as Worker;
      const node = nodes.find((each) => each.id === id) as Node;
      const process = numberProcess(owner, options.concurrency);
      const spare = { ...owner, node, process, client: undefined, hadError: false };
      const work = { ...options, timeoutMs, recorder, stage: undefined, late };
      await perform(spare, { op }, { update: () => undefined }, work);
      await dropClient(spare);
    },
    nodeOf: (index) => (workers[index] as Worker).node.id,
    async rotate() {
      if (workers.length >= nodes.length) return;
      await dropClients();
      for (const worker of workers) {
        worker.node = nodeAt(nodes.indexOf(worker.node) + workers.length);
      }
    },
    async move(mapping) {
      for (const worker of workers) {
        const node = nodes.find(({ id }) => id === mapping(worker.node.id)) ?? worker.node;
        if (node !== worker.node) await dropClient(worker);
        worker.node = node;
      }
    },
    async extendTimeout() {
      if (timeoutMs >= extendedTimeoutMs) return;
      timeoutMs = extendedTimeoutMs;
      await dropClients();
    },
    async [Symbol.asyncDispose]() {
      // Operations are pending here only after an error, which is the one to report.
      await Promise.allSettled([late.finish(0), dropClients()]);
    },
  };
}

interface Work extends WorkersOptions {
  readonly recorder: Recorder;
  readonly stage: OpStage | undefined;
  readonly late: LateResponses;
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
  source: Pick<WorkSource, 'update'>,
  options: Work,
): Promise<Outcome> {
  const { recorder, concurrency, stage } = options;
  const node = options.system.traits.asksAllNodes ? undefined : worker.node.id;
  const call = { process: worker.process, op: draw.op, node, stage };
  const invocation = recorder.invocation(call, draw.dueNs);
  source.update(invocation);
  const outcome = await invoke(worker, draw, options, (timeout, pending) =>
    keepListening(worker, { call, timeout, outcome: pending }, options),
  );
  worker.hadError = outcome.phase !== 'ok' && outcome.reason !== 'mismatch';
  if (outcome.phase === 'info') {
    worker.process = numberProcess(worker, concurrency);
    await dropClient(worker);
  }
  // A generator tracks workers, so it would attribute a late completion to the next operation.
  source.update(
    outcome === stillPending
      ? { ...invocation, ...stillPending, timeNs: recorder.nowNs() }
      : recorder.completion(call, outcome),
  );
  return outcome;
}

/** Returns a new process, which belongs to the worker by its remainder. */
function numberProcess(worker: Worker, concurrency: number): number {
  worker.lastProcess += concurrency;
  return worker.lastProcess;
}

/** What a worker and its generator see of an operation that stays open. It is not recorded. */
const stillPending = {
  phase: 'info',
  reason: 'timeout',
  error: 'no answer within the timeout',
} as const;

interface OverdueCall {
  readonly call: Call;
  readonly timeout: Timeout;
  readonly outcome: Promise<Outcome>;
}

/** Takes over a worker's client until the response arrives. Returns false if the operation must end now. */
function keepListening(
  worker: Worker,
  { call, timeout, outcome }: OverdueCall,
  { late, recorder, stage, workload }: Work,
): boolean {
  // The other stages are judged as soon as their workers finish, and repeat what has timed out.
  if (stage !== undefined && stage !== 'resume') return false;
  if (workload === undefined || late.isFull() || !mayCompleteLate(timeout, workload)) return false;
  const timedOutNs = recorder.nowNs();
  const detached = { client: worker.client };
  worker.client = undefined;
  late.listen({
    outcome,
    abort: timeout.abort,
    async complete(result) {
      try {
        recorder.completion(call, result, timedOutNs);
      } finally {
        await dropClient(detached);
      }
    },
  });
  return true;
}

function open(
  worker: Worker,
  { system, settings, timeoutMs, clock }: WorkersOptions,
): Promise<Client> {
  return system.driver.connect(worker.node, {
    timeoutMs,
    settings,
    clock,
    name: `worker ${worker.index}`,
    onTimeout: (timeout) => worker.onTimeout(timeout),
  });
}

async function invoke(
  worker: Worker,
  { op }: Draw,
  options: WorkersOptions,
  takeOver?: (timeout: Timeout, outcome: Promise<Outcome>) => boolean,
): Promise<Outcome> {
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
      cancel = clock.after(2 * timeoutMs + 1000, () => resolve(missedDeadline));
      const kept = toStoredKey(op, options);
      const sent = options.guarded?.(client, kept) ?? client.invoke(kept);
      sent.then(resolve, reject);
      worker.onTimeout = (timeout) => {
        // Any other operation is one step of several, such as a read of the key guard.
        const isOwn = timeout.op === kept;
        if (isOwn && takeOver?.(timeout, sent.catch(toThrownOutcome)) === true)
          resolve(stillPending);
        else timeout.abort();
      };
    });
  } catch (error) {
    return toThrownOutcome(error);
  } finally {
    cancel();
    worker.onTimeout = abortAtTimeout;
  }
}

function abortAtTimeout({ abort }: Timeout): void {
  abort();
}

function toThrownOutcome(error: unknown): Outcome {
  return {
    phase: 'info',
    reason: 'unclear',
    error: `the client threw an error: ${messageOf(error)}`,
  };
}

/** Whether a proxy may be hiding that the worker's node is down. */
function mayBeDown({ node, client, hadError }: Worker, { system }: WorkersOptions): boolean {
  if (node.refusesConnections === undefined || system.traits.asksAllNodes) return false;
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
  return firstKey > 0 ? { ...op, key: shiftKey(op.key ?? 0, firstKey) } : op;
}

async function dropClient(worker: Pick<Worker, 'client'>): Promise<void> {
  const { client } = worker;
  worker.client = undefined;
  try {
    await client?.[Symbol.asyncDispose]();
  } catch {
    // A client that cannot even close was broken before; its outcome has been recorded.
  }
}
