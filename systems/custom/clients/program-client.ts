import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import type { ClientOptions } from './client-options.ts';
import { createDeadline, createOperationDeadline } from '../deadline.ts';
import { type Subprocess, type Reply, spawnProcess, startSubprocess } from './subprocess.ts';
import { suggestsIndeterminate } from './failure-signals.ts';
import { type JsonCodec, createJsonCodec } from './json-codec.ts';
import {
  okOutcome,
  hasResult,
  indeterminateOutcome,
  stringify,
  failOutcome,
  rejectedOutcome,
  isRejection,
} from '../outcomes.ts';
import type { ProgramClient } from './program.ts';
import { attachExchange } from '../raw-exchange.ts';
import type { JsonObject } from '../../../core/json.ts';
import { startVirtualProcess } from '../simulated/program.ts';
import { type Query, type QueryOptions, splitCall } from './query.ts';
import { toClientCall } from './client-call.ts';

/** Reuses idle programs, since starting one can take longer than all of its operations. */
export interface ProgramPool {
  connect(options: ClientOptions): Promise<Client>;
  readonly query: Query;
  /** Stops the idle programs. */
  close(): void;
}

/** A runtime can be slow to start, especially while other clients start too. */
const openTimeoutMs = 30_000;
/** What a program is told for the requests of hooks, whose own deadlines vary. */
const queryTimeoutMs = 5000;

interface Programs {
  readonly free: Subprocess[];
  /** Those that have missed a deadline before their first answer. */
  readonly starting: Subprocess[];
  readonly codec: JsonCodec;
}

/** Creates a pool that reuses the subprocesses of a client program. */
export function createProgramPool(client: ProgramClient, directory: string): ProgramPool {
  const { command } = client;
  // Real clusters share their programs, and each simulation has its own.
  const pools = new WeakMap<object, Programs>();
  const openProgram = async ({ node, transport, signal }: QueryOptions, timeoutMs: number) => {
    const network = transport?.virtualNetwork;
    const pool = pools.get(network ?? client) ?? {
      free: [],
      starting: [],
      codec: createJsonCodec(),
    };
    pools.set(network ?? client, pool);
    const { free, starting, codec } = pool;
    const subprocess =
      free.pop() ??
      starting.pop() ??
      startSubprocess(
        (events) =>
          network
            ? startVirtualProcess(network, client, events)
            : spawnProcess(command, directory, events),
        codec,
      );
    const { id, host, port, ports, address, url } = node;
    const opened = await subprocess.ask(
      { op: 'open', node: id, host, port, ports, address, url, timeoutMs },
      signal,
    );
    if (opened.kind !== 'answer' || !('ok' in opened.answer)) {
      // A deadline ends the request. If it also ended a program that starts slowly, none would ever answer.
      const mayAnswer = opened.kind === 'late' && subprocess.isStarting();
      if (mayAnswer) starting.push(subprocess);
      else subprocess.end();
      const hint = opened.kind === 'late' ? '; does it flush its output after each line?' : '';
      throw new Error(
        `${command.join(' ')} did not open a client: ${maskSecrets(describeFailure(opened))}${hint}`,
      );
    }
    const release = (): void =>
      subprocess.isFree() ? void free.push(subprocess) : subprocess.end();
    return { subprocess, codec, release };
  };
  return {
    async query(request, options) {
      const [op, body] = splitCall(request);
      const fields = JSON.parse(body) as JsonObject;
      const { subprocess, codec, release } = await openProgram(options, queryTimeoutMs);
      const reply = await subprocess.ask({ op, value: fields }, options.signal);
      release();
      const { ok, notDone, unknown, error } = reply.kind === 'answer' ? reply.answer : {};
      if (ok === undefined || notDone || unknown || error) throw new Error(describeFailure(reply));
      return codec.stringify(ok);
    },
    async connect(options) {
      using openDeadline = createDeadline(options.clock, openTimeoutMs);
      const { subprocess, release } = await openProgram(
        { ...options, signal: openDeadline.signal },
        options.timeoutMs,
      );
      return {
        async invoke(op) {
          const { name, variables } = toClientCall(op);
          using deadline = createOperationDeadline(options, { op, hasSession: true });
          const reply = await subprocess.ask({ op: name, ...variables }, deadline.signal);
          return attachExchange(classifyReply(op, reply), {
            request: reply.request,
            ...(reply.kind === 'answer' ? { response: reply.response } : {}),
          });
        },
        [Symbol.asyncDispose]() {
          release();
          return Promise.resolve();
        },
      };
    },
    close() {
      const { free = [], starting = [] } = pools.get(client) ?? {};
      for (const subprocess of [...free.splice(0), ...starting.splice(0)]) subprocess.end();
    },
  };
}

/**
 * Even a read without a reply is indeterminate, so that the runner discards its client, and with
 * it a program that has stopped responding.
 */
function classifyReply(op: Op, reply: Reply): Outcome {
  if (reply.kind !== 'answer') {
    const reason = reply.kind === 'late' ? 'timeout' : 'disconnected';
    return { phase: 'info', reason, error: reply.why };
  }
  // Encoders of structs write unused fields as null or "", so a reason takes precedence over `ok`.
  const { ok, notDone: why = null, unknown, error } = reply.answer;
  if (unknown) return indeterminateOutcome(op, 'unclear', stringify(unknown));
  if (ok === undefined) {
    return why === null
      ? indeterminateOutcome(op, 'unclear', describeFailure(reply))
      : rejectedOutcome(op, stringify(why));
  }
  if (isRejection(op, ok) && !suggestsIndeterminate(reply.response)) {
    if (op.op === 'cas' && (why || error)) return rejectedOutcome(op, reply.response);
    return failOutcome('mismatch', 'its state does not allow it');
  }
  if (why && (ok === null || ok === false)) return rejectedOutcome(op, stringify(why));
  const isAmbiguous = Boolean(why) || Boolean(error) || (ok === false && !hasResult(op));
  if (!isAmbiguous) return okOutcome(op, ok);
  const advice =
    'answer {"ok": null} for a success, {"notDone": "why"} for a definite failure, or {"unknown": "why"}';
  return indeterminateOutcome(
    op,
    'unclear',
    `the answer ${reply.response} is ambiguous; ${advice}`,
  );
}

function describeFailure(reply: Reply): string {
  if (reply.kind !== 'answer') return reply.why;
  const { notDone: certain, unknown } = reply.answer;
  const why = certain ?? unknown;
  if (why !== undefined) return stringify(why);
  return `expected "ok", "notDone" or "unknown" in its answer, got ${JSON.stringify(reply.answer)}`;
}
