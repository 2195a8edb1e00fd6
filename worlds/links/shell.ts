import { randomBytes } from 'node:crypto';
import type { Readable, Writable } from 'node:stream';
import type { SystemTraits } from '../../core/system/system.ts';

/** A persistent bash in a container or a network namespace. A script takes about 1 ms. */
export interface Shell {
  /** Queues a script. Resolves with its output, and rejects if it fails. */
  run(script: string): Promise<string>;
  /** The deadline of each script. The deadlines of work that consists of scripts derive from it. */
  readonly timeoutMs: number;
  close(): void;
}

/** One connection to a shell, which is unusable after it has ended or timed out. */
export interface Session extends Shell {
  alive(): boolean;
}

export const scriptTimeoutMs = 10_000;

/** A machine on which the nodes start slowly also runs dtest's own helpers slowly. */
export function getScriptTimeoutMs({
  startTimeoutMs = 0,
}: Pick<SystemTraits, 'startTimeoutMs'> = {}): number {
  return Math.max(scriptTimeoutMs, startTimeoutMs);
}

/**
 * A script has ended with an error. Only this can show that a machine lacks something: after a timeout
 * or the end of the shell, the script might have worked.
 */
export class ScriptFailure extends Error {}

const tickMs = 1000;
/** More than any of dtest's scripts prints. A shell that exceeds it is broken. */
const maxOutputLength = 4 << 20;

/** Settles a pending script with its result or an error. */
type Settle = (result: ScriptResult | Error) => void;

/** Runs scripts in a bash that reads from `stream` and writes to `stdout`. */
export function createSession(
  stream: Writable,
  stdout: Readable,
  name: string,
  timeoutMs = scriptTimeoutMs,
): Session {
  const marker = `dtest-${randomBytes(8).toString('hex')}`;
  const waiting: Settle[] = [];
  let broken: Error | undefined;

  const fail = (error: Error) => {
    broken ??= error;
    stream.destroy();
    for (const settle of waiting.splice(0)) settle(broken);
  };
  const lost = (cause?: unknown) =>
    fail(new Error(`The shell in ${name} ended. Was it killed?`, { cause }));
  stream.on('error', lost).on('close', lost).on('end', lost);

  const results = createResultReader(marker);
  stdout.setEncoding('utf8').on('data', (chunk: string) => {
    for (const result of results.add(chunk)) waiting.shift()?.(result);
    if (results.pendingLength() > maxOutputLength) {
      fail(new Error(`A script in ${name} exceeded the output limit.`));
    }
  });

  const send = (script: string) =>
    new Promise<ScriptResult>((resolve, reject) => {
      // Counts ticks, because a single timer would fire before a waiting result is read if this
      // process was busy, for example with another run's check.
      let waitedMs = 0;
      const timer = setInterval(() => {
        waitedMs += tickMs;
        if (waitedMs >= timeoutMs) fail(timeoutError(name, script, timeoutMs));
      }, tickMs);
      waiting.push((result) => {
        clearInterval(timer);
        if (result instanceof Error) reject(result);
        else resolve(result);
      });
      stream.write(frameScript(script, marker));
    });
  return {
    timeoutMs,
    alive: () => broken === undefined,
    close: () => fail(new Error(`The shell in ${name} was closed.`)),
    run: async (script) => {
      if (broken !== undefined) throw broken;
      const result = await send(script);
      if (result.code !== 0) throw scriptError(name, script, result);
      return result.output;
    },
  };
}

interface ScriptResult {
  readonly output: string;
  readonly code: number;
}

/**
 * Wraps a script so that a unique marker line follows its output. Its input is /dev/null, because
 * the shell's input holds the later scripts.
 */
export function frameScript(script: string, marker: string): string {
  return `{ :\n${script}\n} < /dev/null 2>&1\nprintf '\\n%s %d\\n' ${marker} $?\n`;
}

/** Splits a shell's output into the results of its scripts, in order. */
export function createResultReader(marker: string) {
  const end = new RegExp(`\\n${marker} (\\d+)\\n`);
  let pending = '';
  return {
    add(chunk: string): ScriptResult[] {
      pending += chunk;
      const results: ScriptResult[] = [];
      for (let found = end.exec(pending); found !== null; found = end.exec(pending)) {
        results.push({ output: pending.slice(0, found.index), code: Number(found[1]) });
        pending = pending.slice(found.index + found[0].length);
      }
      return results;
    },
    pendingLength: () => pending.length,
  };
}

/** Creates the error for a script that missed its deadline. */
export function timeoutError(name: string, script: string, timeoutMs: number): Error {
  return new Error(
    `A script in ${name} did not finish within ${String(timeoutMs / 1000)} s: ${firstLine(script)}\n` +
      'If this machine is slow or busy, raise `startTimeoutMs` in the system file.',
  );
}

function scriptError(name: string, script: string, { output, code }: ScriptResult): Error {
  const tail = output.trim().slice(-2000);
  return new ScriptFailure(
    `A script in ${name} exited with code ${String(code)}: ${firstLine(script)}\n${tail}`,
  );
}

function firstLine(script: string): string {
  return script.split('\n')[0] ?? '';
}
