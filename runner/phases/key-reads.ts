import { type Key, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { KeyRead } from '../../core/workload/workload.ts';
import { drainBacklog } from './drain-backlog.ts';
import { Redirects } from './redirects.ts';
import type { Recorder } from '../recorder.ts';
import type { RunContext, Shortfall } from '../run-context.ts';
import { isSharded } from '../shards.ts';
import type { WorkSource } from '../clients/workers.ts';
import { recoveryStepMs, getNodeKind } from '../../core/cluster/world-traits.ts';
import { type Attempt, Deadline, waitForStep } from './wait.ts';

export interface KeyReadOptions {
  /** `readback` is best effort and stops at its deadline. `recovery` continues for keys that have no result. */
  readonly stage: 'readback' | 'recovery';
  /** False if the cluster is known to be down, so that retries would only cost time. */
  readonly retry: boolean;
  /** Records the reads. Default: the run's recorder. */
  readonly into?: Recorder;
  /** A node that is down. The others are then asked again only for keys that have no result. */
  readonly without?: NodeId;
  /** Reads only this many keys. Default: all. */
  readonly maxKeys?: number | undefined;
}

export interface KeyReadResult {
  /** The number of keys that at least one node returned. */
  readonly keys: number;
  /** The nodes that returned every one of these keys. */
  readonly complete: readonly NodeId[];
  /** The nodes that returned only some of them. */
  readonly partial: readonly NodeId[];
  /** The keys that may hold a write, and that no node returned. */
  readonly unread: readonly Key[];
}

/**
 * After its deadline, a stage no longer asks every node for every key. `readback` then ends.
 * `recovery` goes on with the keys that have no result, until it has made no progress for that
 * long, because a key that no node returned keeps the run from being valid.
 */
const deadlinesMs = { readback: 20_000, recovery: recoveryStepMs };
/** How long reads are tried after each pause of a long wait. */
const retryMs = 5000;
/** A node that has served reads gets this many rounds for keys that another node has returned. */
const roundsPerNode = 3;
/** In larger clusters, further nodes are asked only for keys that have no result. */
const maxNodes = 16;
/** Consecutive failures after which a worker leaves its node alone until the next round. */
const maxFailures = { untilFirstResult: 3, afterFirstResult: 10 };

/**
 * Reads every key that clients tried to write on every node that serves reads. A checker cannot
 * find a lost write or a diverged replica that no client has read. A simulated node that only
 * redirects its clients is left out, because its reads would repeat those of their target.
 */
export async function readKeysOnEveryNode(
  context: RunContext,
  options: KeyReadOptions,
): Promise<KeyReadResult> {
  const { test, recorder, workers, listener, earlyStop } = context;
  const { clock, plan, workload } = test;
  const reads = workload.finalReads?.(plan, recorder.history()) ?? [];
  const reading = new Reading(context, reads.slice(0, options.maxKeys));
  const timeoutMs = deadlinesMs[options.stage];
  const isReadback = options.stage === 'readback';
  const forEveryNode = new Deadline(clock, timeoutMs);
  const running = workers.nodes.filter((node) => node !== options.without);
  let thorough = new Set(running.slice(0, Math.max(maxNodes, plan.concurrency)));

  const readRound = async ({ count: round, deadline }: Attempt): Promise<'pending' | null> => {
    // Reads of keys without a result continue for as long as they make progress.
    const onProgress = (): void => (isReadback ? undefined : deadline.renew());
    const wantsAllKeys = (node: NodeId): boolean => thorough.has(node) && !forEveryNode.hasPassed();
    const isOver = (): boolean => earlyStop.violated() || deadline.hasPassed();
    const answeredBefore = reading.countAnswered();
    for (let turn = 0; turn < Math.ceil(workers.nodes.length / plan.concurrency); turn++) {
      if (turn > 0) await workers.rotate();
      const source = reading.createSource({ wantsAllKeys, isOver, onProgress });
      await workers.work(source, options.into ?? recorder, options.stage);
      // A node that hangs must not use up the time in which the others could be asked again.
      if (options.retry && (round === 1 || reading.countAnswered() > answeredBefore)) onProgress();
    }
    const lagging = [...thorough].filter(
      (node) => reading.hasPending(node) && !reading.isRedundant(node),
    );
    if (lagging.length === 0 && reading.unread().length === 0) return null;
    // While no node responds, the cluster may be electing a leader, and no round counts.
    if (reading.countAnswered() > 0) {
      const startNs = clock.nowNs();
      const servers =
        round < roundsPerNode && options.without === undefined
          ? findReadServers(recorder.history(), reading)
          : [];
      // Reading a long history takes seconds, which are not the nodes' time.
      deadline.postpone(clock.nowNs() - startNs);
      thorough = new Set(lagging.filter((node) => servers.includes(node)));
    }
    // Unread keys make a simulated run invalid, so Ctrl-C must not cut the attempts short there.
    const isInterrupted = getNodeKind(test.plan) === 'real' && listener.signal?.aborted === true;
    const isDone =
      (thorough.size === 0 || forEveryNode.hasPassed()) && reading.unread().length === 0;
    reading.mayBeOverloaded ||= deadline.hasPassed();
    return isDone || !options.retry || isInterrupted || earlyStop.violated() ? null : 'pending';
  };
  const pause = async ({ count: round, deadline }: Attempt): Promise<void> => {
    const drainedNs = reading.unread().length > 0 ? await drainBacklog(context) : 0;
    if (!isReadback) deadline.postpone(drainedNs);
    await clock.sleep(Math.min(1000, 250 * round));
    await workers.extendTimeout();
  };
  await waitForStep(context, {
    findMissing: readRound,
    toShortfall: () => describeShortfall(reading.unread()),
    pause,
    timeoutMs,
    retryMs: isReadback ? undefined : retryMs,
    isCheap: true,
  });
  return reading.result();
}

function describeShortfall([first]: readonly KeyRead[]): Shortfall | undefined {
  return (
    first && {
      scope: 'cluster',
      what: `no node answered reads of key ${JSON.stringify(first.key)}`,
    }
  );
}

/** What a round of reads asks its caller. */
interface RoundControl {
  readonly wantsAllKeys: (node: NodeId) => boolean;
  readonly isOver: () => boolean;
  /** Called when a key gets its first result. */
  readonly onProgress: () => void;
}

/** The state of one pass over all keys. */
class Reading {
  /** Limits each node to one read at a time. Under overload, a correct system may time out on every read. */
  mayBeOverloaded = false;
  readonly reads: readonly KeyRead[];
  /** The nodes that have served a read of this pass. */
  readonly servers = new Set<NodeId>();
  readonly #context: RunContext;
  readonly #answered = new Set<KeyRead>();
  readonly #redirects = new Redirects();
  /** The reads that a node has not answered, the next one last. */
  readonly #pending = new Map<NodeId, KeyRead[]>();

  constructor(context: RunContext, reads: readonly KeyRead[]) {
    this.#context = context;
    this.reads = reads;
  }

  /** Creates a source that tries each pending read once on the workers' current nodes. */
  createSource({ wantsAllKeys, isOver, onProgress }: RoundControl): WorkSource {
    const { workers, test } = this.#context;
    const { concurrency } = test.plan;
    const inFlight = new Map<number, KeyRead>();
    const failures = new Map<number, number>();
    const untried = new Map<NodeId, number>();
    const firstWorkers = new Map<NodeId, number>();
    const next = (worker: number): KeyRead | undefined => {
      const node = workers.nodeOf(worker);
      if (!firstWorkers.has(node)) firstWorkers.set(node, worker);
      if (this.mayBeOverloaded && firstWorkers.get(node) !== worker) return undefined;
      const limit = maxFailures[this.servers.has(node) ? 'afterFirstResult' : 'untilFirstResult'];
      if (isOver() || (failures.get(worker) ?? 0) >= limit) return undefined;
      // In later rounds, it is asked for the keys that its target has not returned.
      if (wantsAllKeys(node) && this.isRedundant(node)) return undefined;
      const queue = this.#queueOf(node);
      for (let left = untried.get(node) ?? queue.length; left > 0; left--) {
        untried.set(node, left - 1);
        const read = queue.pop() as KeyRead;
        if (wantsAllKeys(node) || !this.#answered.has(read)) return read;
        queue.unshift(read);
      }
      return undefined;
    };
    return {
      take(worker) {
        const read = next(worker);
        if (read !== undefined) inFlight.set(worker, read);
        return Promise.resolve(read === undefined ? null : { op: read.op });
      },
      update: (event) => {
        if (isFaultEvent(event) || event.phase === 'invoke') return;
        const worker = event.process % concurrency;
        const read = inFlight.get(worker) as KeyRead;
        const node = workers.nodeOf(worker);
        const isOk = event.phase === 'ok';
        failures.set(worker, isOk ? 0 : (failures.get(worker) ?? 0) + 1);
        if (isOk) this.servers.add(node);
        else this.#queueOf(node).unshift(read);
        if (isOk) this.#redirects.add(node, event.raw?.answeredBy);
        const isDefinite = isOk || event.reason === 'mismatch' || event.reason === 'data-loss';
        if (isDefinite && !this.#answered.has(read)) {
          this.#answered.add(read);
          onProgress();
        }
      },
    };
  }

  /** Whether a node has only passed its reads on to one that is being asked too. */
  isRedundant(node: NodeId): boolean {
    const { test, observer } = this.#context;
    // The newest keys may all be in one shard.
    const isOneGroup = !observer.statusSamples.slice(-1).some(isSharded);
    return (
      getNodeKind(test.plan) === 'program' && isOneGroup && this.#redirects.onlyRedirects(node)
    );
  }

  countAnswered(): number {
    return this.#answered.size;
  }

  hasPending(node: NodeId): boolean {
    return this.#queueOf(node).length > 0;
  }

  unread(): readonly KeyRead[] {
    return this.reads.filter((read) => !this.#answered.has(read) && this.#isRequired(read));
  }

  result(): KeyReadResult {
    const servers = this.#context.workers.nodes.filter((node) => this.servers.has(node));
    const isComplete = (node: NodeId): boolean =>
      this.#queueOf(node).every((read) => !this.#answered.has(read));
    return {
      keys: new Set([...this.#answered].map(({ key }) => key)).size,
      complete: servers.filter(isComplete),
      partial: servers.filter((node) => !isComplete(node)),
      unread: [...new Set(this.unread().map(({ key }) => key))],
    };
  }

  /**
   * A user-defined system may respond with an error for a key that was never written, and dtest does
   * not send operations on a key that holds the user's own data.
   */
  #isRequired({ written }: KeyRead): boolean {
    const { test, readsAbsentKeys } = this.#context;
    if (written === 'ok' || !test.system.traits.mayHoldOldKeys) return true;
    return written === 'info' && readsAbsentKeys;
  }

  #queueOf(node: NodeId): KeyRead[] {
    const queue = this.#pending.get(node) ?? this.reads.toReversed();
    this.#pending.set(node, queue);
    return queue;
  }
}

/** Finds the nodes that have served a read at any time during the run. */
function findReadServers(history: History, { reads, servers: known }: Reading): readonly NodeId[] {
  const names = new Set(reads.map(({ op }) => op.op));
  const servers = new Set(known);
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase !== 'ok' || event.node === undefined) continue;
    if (names.has(event.op)) servers.add(event.node);
  }
  return [...servers];
}
