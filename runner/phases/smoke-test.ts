import type { Op, OpEvent, Outcome } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isError } from '../../core/history/reason.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type {
  SmokeClient,
  SmokeProblem,
  SmokeSession,
  SmokeTest,
} from '../../core/workload/smoke-test.ts';
import { shiftKey } from '../clients/unused-keys.ts';
import { type WorkersOptions, createWorkers } from '../clients/workers.ts';
import { createRecorder, noSink } from '../recorder.ts';

export interface SmokeOptions extends Omit<WorkersOptions, 'concurrency' | 'guarded' | 'firstKey'> {
  /** The start of a range of unused keys. */
  readonly firstKey: number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the last exchange before an attempt is repeated. */
  readonly onRetry?: (exchange: Exchange) => void;
}

export interface NodeClient extends SmokeClient {
  readonly node: NodeId;
}

/** One operation of a smoke test, with its outcome. */
export interface Exchange {
  readonly node: NodeId;
  readonly op: Op;
  readonly outcome: Outcome;
}

/** The reason why a smoke test failed. */
export interface Problem extends SmokeProblem {
  readonly exchanges: readonly Exchange[];
}

interface SmokeExchange extends Exchange {
  /** Whether the second client of the node sent it. */
  readonly isRival: boolean;
}

/** The clients of a smoke test. If the signal aborts, repetitions end early. */
export interface OpenSession extends SmokeSession, AsyncDisposable {
  /** One for each node that serves clients. */
  readonly clients: readonly NodeClient[];
  readonly exchanges: readonly SmokeExchange[];
  /** Like `repeat`, but with a delay after every attempt. */
  poll(attempt: () => Promise<boolean>, deadlineMs: number): Promise<boolean>;
  /** Closes the connections. The next operation opens a new one. */
  disconnect(): Promise<void>;
}

/** Above the processes of any run, whose history these events may join. */
const firstProcess = 1_000_000;
/** A verdict is one line, which quotes no more than this. */
const maxExchangesInVerdict = 3;

/**
 * Resolves with the problem of the client that a smoke test finds. What may be a violation is left
 * to the run, whose checker judges it.
 */
export async function runSmokeTest(test: SmokeTest, session: OpenSession): Promise<Problem | null> {
  const found = await test.run(session);
  if (found === null || found.mayBeViolation === true) return null;
  return {
    ...found,
    exchanges: selectDistinctExchanges(session.exchanges).slice(-maxExchangesInVerdict),
  };
}

/**
 * Selects the last exchange with each kind of response, in their order. The last few alone may all
 * be refusals of followers, and hide the leader's response.
 */
export function selectDistinctExchanges(exchanges: readonly SmokeExchange[]): readonly Exchange[] {
  const kinds = new Map<string, Exchange>();
  for (const exchange of exchanges) {
    const kind = describeKind(exchange);
    kinds.delete(kind);
    kinds.set(kind, exchange);
  }
  return [...kinds.values()];
}

/** Timestamps, terms and addresses would make every response distinct, so only a leading status counts as a number. */
function describeKind({ op, outcome, isRival }: SmokeExchange): string {
  const text = outcome.raw?.response ?? (outcome.phase === 'ok' ? '' : outcome.error);
  return JSON.stringify([op.op, isRival, outcome.phase, text.replaceAll(/(?<!^\d*)\d+/g, '')]);
}

/** Describes an operation whose client recorded no raw request. */
export function formatOperation({ op, key, value }: Op): string {
  const argument = value === null ? '' : ` ${JSON.stringify(value)}`;
  return `${op}${argument}${key === undefined ? '' : ` of key ${key}`}`;
}

export function openSmokeSession(options: SmokeOptions): OpenSession {
  const { firstKey, signal, onRetry, ...workerOptions } = options;
  const { system, cluster, clock } = options;
  const { length: nodes } = listClientNodes(system, cluster.nodes);
  const workers = createWorkers({ ...workerOptions, concurrency: 2 * nodes });
  const recorder = createRecorder(noSink, clock);
  const events: OpEvent[] = [];
  const exchanges: SmokeExchange[] = [];
  // Each error retires a worker's process.
  const processes = Array.from({ length: 2 * nodes }, (_, worker) => firstProcess + worker);
  let errors = 0;
  // Nodes may be ready long before the first update passes through them, as those of a stream processor are.
  const startEndNs = clock.nowNs() + (system.traits.startTimeoutMs ?? 0) * 1e6;

  const sendAs = async (worker: number, op: Op): Promise<Outcome> => {
    const node = workers.nodeOf(worker);
    const process = processes[worker] as number;
    const call = {
      op,
      process,
      node: system.traits.asksAllNodes ? undefined : node,
      stage: 'baseline',
    } as const;
    const sent = { ...op, key: shiftKey(op.key ?? 0, firstKey) };
    const invocation = recorder.invocation(call, undefined);
    const outcome = await workers.send(worker, sent);
    const completion = recorder.completion(call, outcome);
    events.push(invocation, completion);
    exchanges.push({ node, op: sent, outcome, isRival: worker >= nodes });
    if (isError(completion)) processes[worker] = process + 2 * nodes;
    return outcome;
  };
  const repeat = async (attempt: () => Promise<boolean>, deadlineMs: number, perRound: number) => {
    const endNs = clock.nowNs() + deadlineMs * 1e6;
    for (let attempts = 1; !(await attempt()); attempts++) {
      if (signal?.aborted === true) return false;
      if (attempts % perRound !== 0) continue;
      if (clock.nowNs() > endNs) return false;
      onRetry?.(exchanges.at(-1) as Exchange);
      await clock.sleep(Math.min(1000, 25 * 2 ** (attempts / perRound)), signal);
    }
    return true;
  };
  const usesKeys = (): boolean =>
    system.driver.ignoresKeys === undefined ||
    system.driver.ignoresKeys(events.map(({ op }) => op)) === false;
  const disconnect = async (): Promise<void> => workers[Symbol.asyncDispose]();
  return {
    events,
    exchanges,
    clients: workers.nodes.map((node, at) => ({
      node,
      events,
      usesKeys,
      send: (op) => sendAs(at, op),
      sendAsRival: (op) => sendAs(nodes + at, op),
    })),
    async send(op) {
      const outcome = await sendAs(errors % nodes, op);
      if (isError(events.at(-1) as OpEvent)) errors++;
      return outcome;
    },
    sendAsRival: (op) => sendAs(nodes + (errors % nodes), op),
    // Followers may reject a request, so every node gets one before any delay.
    repeat(attempt, deadlineMs, { isRequired = false } = {}) {
      const minMs = isRequired ? (startEndNs - clock.nowNs()) / 1e6 : 0;
      return repeat(attempt, Math.max(deadlineMs, minMs), nodes);
    },
    poll: (attempt, deadlineMs) => repeat(attempt, deadlineMs, 1),
    usesKeys,
    disconnect,
    [Symbol.asyncDispose]: disconnect,
  };
}
