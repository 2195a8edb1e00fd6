import { execa } from 'execa';
import type { JsonObject } from '../../../core/json.ts';
import type { JsonCodec } from './json-codec.ts';
import { formatError } from '../outcomes.ts';
import { createLineReader } from './line-reader.ts';
import { ResponseTooLarge } from '../response-limit.ts';
import { killAfterExit } from '../../../core/host/watchdog.ts';

/**
 * A subprocess that reads requests as JSON lines on standard input, and replies on standard output.
 */
export interface Subprocess {
  /** Never rejects. A program that missed a deadline must not be used again, unless it is starting. */
  ask(request: JsonObject, deadline: AbortSignal): Promise<Reply>;
  /** Whether it is running and has no pending request. */
  isFree(): boolean;
  /** Whether it has yet to give its first answer, and may still do so. */
  isStarting(): boolean;
  end(): void;
}

type RequestResult =
  | { readonly kind: 'answer'; readonly answer: JsonObject; readonly response: string }
  | { readonly kind: 'late' | 'gone'; readonly why: string };

/** `request` and `response` are the lines that were written and read. */
export type Reply = RequestResult & { readonly request: string };

export interface ProcessEvents {
  readonly output: (bytes: Uint8Array, fd: 1 | 2) => void;
  readonly end: (why: string) => void;
}

/** A real or a simulated process. */
export interface ProcessHandle {
  write(text: string): void;
  kill(): void;
}

/** Starts a real process in a working directory. */
export function spawnProcess(
  command: readonly string[],
  directory: string,
  events: ProcessEvents,
): ProcessHandle {
  const [file = '', ...args] = command;
  const child = execa(file, args, {
    cwd: directory,
    // A separate process group lets dtest kill its children too, and keeps Ctrl-C from reaching it.
    detached: true,
    // Python buffers output that does not go to a terminal.
    env: { PYTHONUNBUFFERED: '1' },
    buffer: false,
    reject: false,
  });
  killAfterExit(child.nodeChildProcess);
  child.stdout.on('data', (bytes: Buffer) => events.output(bytes, 1));
  child.stderr.on('data', (bytes: Buffer) => events.output(bytes, 2));
  void child.then(({ exitCode, signal, cause }) =>
    events.end(
      child.pid === undefined
        ? `${file} could not be started: ${formatError(cause)}`
        : `${command.join(' ')} ended (${signal ?? exitCode ?? '?'})`,
    ),
  );
  return {
    write: (text) => void child.stdin.write(text),
    kill() {
      const { pid, exitCode, signalCode } = child.nodeChildProcess;
      // After the process has exited, its id may be reused.
      if (pid !== undefined && exitCode === null && signalCode === null)
        process.kill(-pid, 'SIGKILL');
    },
  };
}

/** Starts a client program that exchanges requests and replies as JSON lines. */
export function startSubprocess(
  start: (events: ProcessEvents) => ProcessHandle,
  codec: JsonCodec,
): Subprocess {
  const waiting = new Map<number, (ending: RequestResult) => void>();
  let count = 0;
  const lastLines: string[] = [];
  let gone: RequestResult | null = null;

  const failPending = (why: string): void => {
    const errorLine = findErrorLine(lastLines);
    const output = errorLine === undefined ? '' : `; it said: ${errorLine}`;
    gone ??= { kind: 'gone', why: `${why}${output}` };
    for (const resolve of waiting.values()) resolve(gone);
    waiting.clear();
  };
  const recordOutput = (line: string): void => {
    if (line.trim() !== '') lastLines.push(line.trim().slice(0, 300));
    if (lastLines.length > maxLines) lastLines.shift();
  };
  const onLine = (line: string): void => {
    const answer = parseResponse(line, codec);
    const resolve = waiting.get(Number(answer?.id));
    // Any other line is log output.
    if (answer === null || resolve === undefined) recordOutput(line);
    else {
      waiting.delete(Number(answer.id));
      resolve({ kind: 'answer', answer, response: line });
    }
  };
  const onOverflow = (): void => {
    failPending(new ResponseTooLarge().message);
    child.kill();
  };
  const readers = {
    1: createLineReader(onLine, onOverflow),
    2: createLineReader(recordOutput, onOverflow),
  };
  const child = start({
    output: (bytes, fd) => readers[fd](bytes),
    end(why) {
      // The last line may lack its newline.
      for (const read of Object.values(readers)) read(Buffer.from('\n'));
      failPending(why);
    },
  });

  return {
    ask(fields, deadline) {
      const id = count++;
      const request = codec.stringify({ id, ...fields });
      if (gone !== null) return Promise.resolve({ ...gone, request });
      return new Promise((resolve) => {
        const onAbort = (): void => {
          resolve({ kind: 'late', why: formatError(deadline.reason), request });
        };
        deadline.addEventListener('abort', onAbort, { once: true });
        waiting.set(id, (ending) => {
          deadline.removeEventListener('abort', onAbort);
          resolve({ ...ending, request });
        });
        child.write(`${request}\n`);
      });
    },
    isFree: () => gone === null && waiting.size === 0,
    isStarting: () => gone === null && waiting.size === count && count < maxRequestsWhileStarting,
    end: () => child.kill(),
  };
}

const maxLines = 50;
/** Status requests have half a second each, so a program has at least half a minute to start. */
const maxRequestsWhileStarting = 60;

/**
 * Picks the most informative line. Some runtimes print the error last, and others before a long
 * stack trace.
 */
function findErrorLine(lines: readonly string[]): string | undefined {
  return lines.findLast((line) => /^[\w.]*(?:error|exception)\b/i.test(line)) ?? lines.at(-1);
}

function parseResponse(line: string, codec: JsonCodec): JsonObject | null {
  return line.startsWith('{') ? ((codec.parse(line) as JsonObject | undefined) ?? null) : null;
}
