// execa's messages cannot carry a socket.
import { type ChildProcess, type SendHandle, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { lastLines, readLogEnd } from './log-file.ts';
import { signalGroup } from './process-group.ts';
import { processTable } from './process-table.ts';
import type { ReplyEnvelope } from './proxy/messages.ts';
import { markedEnvironment } from './run-mark.ts';
import type { RecordedProcess } from './run-record.ts';

/** A Node.js process that carries a run's traffic, and is controlled over IPC. */
export interface HelperProcess<Request> extends AsyncDisposable {
  readonly process: RecordedProcess;
  /**
   * Sends a request. A socket moves to the helper, and is closed here. Rejects if the helper exits
   * or misses the deadline.
   */
  readonly send: (request: Request, socket?: MovableSocket) => Promise<HelperReply>;
  /** Detaches from the process, which keeps running even after it is disposed. */
  readonly abandon: () => void;
}

type MovableSocket = SendHandle & { close(): unknown };

interface HelperReply {
  readonly answer: unknown;
  readonly socket: SendHandle;
}

export interface HelperOptions {
  /** A plural noun for error messages, such as `proxies`. */
  readonly name: string;
  readonly entry: URL;
  /** A command that runs Node.js, such as `nsenter`. Default: none. */
  readonly prefix?: readonly string[];
  readonly mark: string;
  /** Whether the helper outlives this process. */
  readonly keep: boolean;
  readonly logPath: string;
  /** The deadline of each request. The first one includes the start of Node.js. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
}

const requestTimeoutMs = 10_000;

/** Starts a helper in its own process group. */
export async function startHelperProcess<Request extends { readonly kind: string }>(
  options: HelperOptions,
): Promise<HelperProcess<Request>> {
  const { name, entry, prefix = [], mark, keep, logPath } = options;
  const log = openSync(logPath, 'a');
  const [file, ...args] = [...prefix, process.execPath, fileURLToPath(entry)];
  const child = spawn(file, keep ? [...args, 'keep'] : args, {
    detached: true,
    env: { ...process.env, ...markedEnvironment(mark) },
    stdio: ['ignore', log, log, 'ipc'],
  });
  closeSync(log);
  const send = createRpcClient<Request>(child, options);
  child.unref();
  await once(child, 'spawn');
  const { pid } = child;
  const found = pid === undefined ? null : await processTable.look(pid);
  if (found === null) throw new Error(`expected the ${name} to start, but their process is gone`);
  let isAbandoned = false;
  return {
    process: found,
    send,
    abandon: () => {
      isAbandoned = true;
      if (child.connected) child.disconnect();
    },
    [Symbol.asyncDispose]: async () => {
      // Once the process is reaped, its PID may be reused.
      if (!isAbandoned && child.exitCode === null && child.signalCode === null) {
        await signalGroup(found.pid, 'SIGKILL');
      }
    },
  };
}

interface PendingRequest {
  readonly resolve: (reply: HelperReply) => void;
  readonly reject: (error: Error) => void;
}

function createRpcClient<Request extends { readonly kind: string }>(
  child: ChildProcess,
  { name, logPath, timeoutMs = requestTimeoutMs }: HelperOptions,
): HelperProcess<Request>['send'] {
  const waiting = new Map<number, PendingRequest>();
  let lastId = 0;
  const ended = 'their process ended';
  const fail = async (reason: string): Promise<void> => {
    const log = lastLines(await readLogEnd(logPath), 20) || '(they printed nothing)';
    for (const { reject } of waiting.values()) {
      reject(
        new Error(`expected a response from the ${name}, but ${reason}; their output:\n${log}`),
      );
    }
    waiting.clear();
  };
  child.on('message', (reply: ReplyEnvelope, socket) => {
    const pending = waiting.get(reply.id);
    waiting.delete(reply.id);
    if ('error' in reply) pending?.reject(new Error(reply.error));
    else pending?.resolve({ answer: reply.answer, socket });
  });
  // A write may hit the closed channel before the exit is reported.
  child.on('error', (error: NodeJS.ErrnoException) => {
    void fail(error.code === 'EPIPE' ? ended : error.message);
  });
  child.on('exit', () => void fail(ended));
  return async (request, socket) => {
    const id = (lastId += 1);
    const { promise, resolve, reject } = Promise.withResolvers<HelperReply>();
    const timer = setTimeout(
      () => void fail(`there was none to \`${request.kind}\` within ${timeoutMs} ms`),
      timeoutMs,
    );
    waiting.set(id, { resolve, reject });
    const onSent = (error: Error | null): void => {
      socket?.close();
      if (error !== null) void fail(ended);
    };
    child.send({ id, request }, socket, onSent);
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
    }
  };
}
