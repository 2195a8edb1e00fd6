import type { Key, Op, OpEvent, Outcome } from '../../core/event.ts';
import { isError } from '../../core/reason.ts';
import { listClientNodes } from '../../core/roles.ts';
import type { SmokeSession, SmokeTest } from '../../core/smoke-test.ts';
import { type WorkersOptions, createWorkers } from '../clients/workers.ts';
import { createRecorder, noSink } from '../recorder.ts';
import type { Exchange, Problem } from './baseline-probes.ts';

export interface SmokeOptions extends Omit<WorkersOptions, 'concurrency' | 'guarded' | 'firstKey'> {
  /** The start of a range of unused keys. */
  readonly firstKey: number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the last exchange before an attempt is repeated. */
  readonly onRetry?: (exchange: Exchange) => void;
}

export interface SmokeResult {
  readonly problem: Problem | null;
  readonly events: readonly OpEvent[];
}

/** Above the processes of any run, whose history these events may join. */
const firstProcess = 1_000_000;
const maxExchanges = 3;

/** Runs a smoke test with clients of its own. If the signal aborts, repetitions end early. */
export async function runSmokeTest(test: SmokeTest, options: SmokeOptions): Promise<SmokeResult> {
  const { firstKey, signal, onRetry, ...workerOptions } = options;
  const { system, cluster, clock } = options;
  const { length: nodes } = listClientNodes(system, cluster.nodes);
  await using workers = createWorkers({ ...workerOptions, concurrency: 2 * nodes });
  const recorder = createRecorder(noSink, clock);
  const events: OpEvent[] = [];
  const exchanges: Exchange[] = [];
  // Each error retires a client's process. Those of the first client also move both to the next node.
  const errors: [number, number] = [0, 0];

  const sendAs = async (client: 0 | 1, op: Op): Promise<Outcome> => {
    const worker = client * nodes + (errors[0] % nodes);
    const node = workers.nodeOf(worker);
    const call = {
      op,
      process: firstProcess + 2 * errors[client] + client,
      node: system.traits?.asksAllNodes === true ? undefined : node,
      stage: 'baseline',
    } as const;
    const sent = { ...op, key: shiftKey(op.key ?? 0, firstKey) };
    const invocation = recorder.invocation(call, undefined);
    const outcome = await workers.send(worker, sent);
    const completion = recorder.completion(call, outcome);
    events.push(invocation, completion);
    exchanges.push({ node, op: sent, outcome });
    if (isError(completion)) errors[client]++;
    return outcome;
  };
  const session: SmokeSession = {
    events,
    send: (op) => sendAs(0, op),
    sendAsRival: (op) => sendAs(1, op),
    async repeat(attempt, deadlineMs) {
      const endNs = clock.nowNs() + deadlineMs * 1e6;
      for (let attempts = 1; !(await attempt()); attempts++) {
        if (signal?.aborted === true) return false;
        // Followers may reject a request, so every node gets one before any delay.
        if (attempts % nodes !== 0) continue;
        if (clock.nowNs() > endNs) return false;
        onRetry?.(exchanges.at(-1) as Exchange);
        await clock.sleep(Math.min(1000, 25 * 2 ** (attempts / nodes)), signal);
      }
      return true;
    },
  };
  const found = await test.run(session);
  return { problem: found && { ...found, exchanges: exchanges.slice(-maxExchanges) }, events };
}

function shiftKey(key: Key, firstKey: number): Key {
  return typeof key === 'number' ? firstKey + key : `${firstKey}-${key}`;
}
