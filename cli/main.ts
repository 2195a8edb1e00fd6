import { Errors } from '@oclif/core';
import { escapeOutput } from '../reports/markup/terminal.ts';
import { exitCodeAfterFailedWrite, exitCodes } from '../core/verdict/exit-codes.ts';
import { formatParseError } from './shared/parse-errors.ts';
import { exitWhenIdle } from './shared/exit-after-healing.ts';
import { messageOf } from '../core/failure.ts';
import { tellHost } from '../core/host/host-exchange.ts';
import { commands } from './commands.ts';
import { dispatch } from './dispatch.ts';
import { getErrorExitCode } from './shared/errors.ts';
import { guardProcess } from './shared/guard-process.ts';
import { applyFatalError, getFatalError } from './shared/interrupt.ts';
import { reportLateFailure } from './shared/late-failure.ts';

/** Runs one command line, then exits the process with its exit code. */
export async function main(args: readonly string[]): Promise<void> {
  // With a terminal that reports 0 columns, line wrapping would loop forever.
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.isTTY && stream.columns === 0) stream.columns = 80;
  }
  // The reader of the output may have exited (`dtest run | head`). The run must continue.
  process.stderr.on('error', () => undefined);
  const outputErrors: Error[] = [];
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'ECONNRESET') outputErrors.push(error);
  });
  guardProcess((error) => reportError(error, null));
  process.on('exit', () => tellHost({ kind: 'exit' }));
  await runCommandLine(args);
  const [outputError] = outputErrors;
  const unwritten = outputError && `standard output could not be written: ${outputError.message}`;
  if (unwritten !== undefined) {
    process.stderr.write(`dtest: ${unwritten}\n`);
    process.exitCode = exitCodeAfterFailedWrite(Number(process.exitCode ?? 0));
  }
  const exitCode = applyFatalError(Number(process.exitCode ?? 0));
  if (exitCode !== exitCodes.valid) {
    const reason = getFatalError() ?? unwritten ?? 'dtest failed after the test had passed';
    await reportLateFailure({ exitCode, reason }).catch((error: unknown) =>
      reportError(error, null),
    );
  }
  exitWhenIdle(exitCode);
}

/** Runs a command line and sets `process.exitCode`, without exiting. */
export async function runCommandLine(args: readonly string[]): Promise<void> {
  const argv = expandShorthands(args);
  try {
    await dispatch(argv);
    await flushStdout();
  } catch (error) {
    process.exitCode = reportError(error, findCommand(argv[0]));
  }
}

/** Expands common shorthands: `dtest help run`, `dtest run -h`, `dtest -v`. */
function expandShorthands(args: readonly string[]): readonly string[] {
  if (args[0] === 'help') return [...args.slice(1), '--help'];
  if (args[0] === '-v' || args[0] === '-V') return ['--version'];
  return args.map((word) => (word === '-h' ? '--help' : word));
}

/**
 * Resolves when standard output is flushed or closed. oclif's own flush never returns if it is
 * closed.
 */
function flushStdout(): Promise<void> {
  return new Promise((resolve) => {
    process.stdout.write('', () => {
      resolve();
    });
  });
}

interface CommandUsage {
  readonly name: string;
  /** Flag names, with dashes. */
  readonly flags: readonly string[];
}

function findCommand(word: string | undefined): CommandUsage | null {
  const [name, command] = Object.entries(commands).find(([each]) => each === word) ?? [];
  if (name === undefined) return null;
  return { name, flags: Object.keys(command?.flags ?? {}).map((flag) => `--${flag}`) };
}

/** Prints an error without a stack trace, and returns the exit code for it. */
function reportError(error: unknown, command: CommandUsage | null): number {
  if (error instanceof Errors.ExitError) return error.oclif.exit ?? 0;
  const isUserError = getErrorExitCode(error) === exitCodes.badInput;
  // Further lines, such as those of a node's log, are indented so that they cannot imitate dtest's.
  const message = isUserError
    ? formatParseError(messageOf(error), command?.flags ?? [])
    : messageOf(error).replaceAll('\n', '\n  ');
  process.stderr.write(`dtest: ${escapeOutput(message)}\n`);
  if (process.env.DTEST_DEBUG === '1' && error instanceof Error) {
    process.stderr.write(`${escapeOutput(error.stack ?? '')}\n`);
  }
  if (!isUserError) return exitCodes.error;
  process.stderr.write(`Try: dtest ${command === null ? '' : `${command.name} `}--help\n`);
  return exitCodes.badInput;
}
