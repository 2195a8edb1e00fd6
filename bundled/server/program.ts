import { writeSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { inspect } from 'node:util';
import type { Settings } from '../../core/options/settings.ts';
import { ConfigError, parseConfig } from './parse-config.ts';
import { type AnyProtocol, type Host, startHost } from './host.ts';
import { type Log, stdoutLog } from './log.ts';
import type { Crash } from './loop.ts';
import { StorageCorruption } from './wal/disk.ts';

/** The server's exit codes. */
export const exitCodes = {
  stopped: 0,
  /** Any other error, including a port that is in use. */
  failed: 1,
  wrongConfig: 2,
  /** The WAL is corrupt; see `StorageCorruption`. */
  damagedLog: 3,
  /** The disk failed or is full; see `StorageFailure`. */
  failedDisk: 4,
  /** The protocol threw. */
  crashed: 70,
} as const;

/** Protocol factories, by name. */
export type ProtocolIndex = Readonly<
  Record<string, (settings: Settings) => AnyProtocol | Promise<AnyProtocol>>
>;

const stopTimeoutMs = 10_000;

/** Runs the protocol named in the program's argument until the process is told to stop. */
export async function runProgram(
  argument: string | undefined,
  protocols: ProtocolIndex,
): Promise<void> {
  // The reader of the log may exit first, which must not crash the node.
  process.stdout.on('error', () => undefined);
  const log = stdoutLog;
  try {
    const config = parseConfig(argument);
    const createProtocol = Object.hasOwn(protocols, config.protocol)
      ? protocols[config.protocol]
      : undefined;
    if (createProtocol === undefined) {
      const known = Object.keys(protocols).join(', ');
      throw new ConfigError(`expected protocol to be one of ${known}, got ${config.protocol}`);
    }
    const protocol = await createProtocol(config.settings);
    // Node.js saves its compile cache only on a clean exit, and most nodes are killed.
    flushCompileCache();
    const host = await startHost({
      config,
      log,
      protocol,
      onStorageFailure: (failure) => exit(exitCodes.failedDisk, failure.message, log),
      onCrash: (crash) => exit(exitCodes.crashed, formatCrash(crash), log),
    });
    stopOnSignal(host, log);
  } catch (error) {
    exit(...classifyError(error), log);
  }
}

function classifyError(error: unknown): [number, string] {
  if (error instanceof ConfigError) return [exitCodes.wrongConfig, error.message];
  if (error instanceof StorageCorruption) return [exitCodes.damagedLog, error.message];
  return [
    exitCodes.failed,
    error instanceof Error ? (error.stack ?? error.message) : String(error),
  ];
}

function stopOnSignal(host: Host, log: Log): void {
  let stopping = false;
  const stop = (signal: string): void => {
    if (stopping) return;
    stopping = true;
    log('info', 'stopping', { signal });
    setTimeout(() => {
      exit(exitCodes.failed, `expected to stop within ${stopTimeoutMs} ms, but did not`, log);
    }, stopTimeoutMs).unref();
    host.stop().then(
      () => {
        log('info', 'stopped');
        process.exit(exitCodes.stopped);
      },
      (error: unknown) => exit(exitCodes.failed, String(error), log),
    );
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
}

/** Reports the error and exits synchronously, so that no reply is sent after a failure. */
function exit(code: number, reason: string, log: Log): never {
  writeSync(2, `${reason}\n`);
  log('error', reason.split('\n', 1)[0] ?? '', { exitCode: code });
  process.exit(code);
}

const maxReportLength = 256 << 10;

function formatCrash({ error, input, state }: Crash): string {
  const format = (value: unknown): string =>
    inspect(value, { depth: 8, maxArrayLength: 50, maxStringLength: 200, breakLength: 100 });
  return [
    'the protocol threw; this is a bug in it',
    error instanceof Error ? (error.stack ?? error.message) : String(error),
    `input: ${format(input)}`,
    `state: ${format(state)}`,
  ]
    .join('\n')
    .slice(0, maxReportLength);
}
