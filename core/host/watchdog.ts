// Cleans up after this process however it ends: a fatal signal runs no `exit` listener. The watchdog is
// a shell that reads its script from a pipe, which the kernel closes when this process is gone. The
// script only sets the shell's EXIT trap, so the watchdog is idle until then.

// `core/` is copied into the nodes' image, which does not have execa.
import { type ChildProcess, spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { shellQuote } from './shell-quote.ts';

const pending = new Set<{ readonly line: string }>();
let watchdog: Writable | undefined;

/** Runs a command after this process has ended, unless the result is disposed of before. */
export function runAfterExit(command: readonly string[]): Disposable {
  const entry = { line: command.map(shellQuote).join(' ') };
  pending.add(entry);
  updateWatchdog();
  return {
    [Symbol.dispose]() {
      if (pending.delete(entry)) updateWatchdog();
    },
  };
}

/** Signals a child, and the process group that it may lead, if this process ends before it. */
export function killAfterExit(
  child: Pick<ChildProcess, 'pid' | 'once'>,
  signal: 'KILL' | 'TERM' = 'KILL',
): void {
  if (child.pid === undefined) return;
  const kill = runAfterExit(['kill', '-s', signal, '--', `-${child.pid}`, `${child.pid}`]);
  // From then on, its ID may be reused.
  child.once('exit', () => kill[Symbol.dispose]());
}

function updateWatchdog(): void {
  watchdog ??= startWatchdog();
  const script = [...pending].map(({ line }) => `${line} &`).join(' ');
  watchdog?.write(`trap ${shellQuote(script)} EXIT\n`);
  if (pending.size > 0) return;
  watchdog?.end();
  watchdog = undefined;
}

/** A failure is ignored, as on Windows: the next run and `dtest clean` still remove clusters. */
function startWatchdog(): Writable | undefined {
  // In its own session, it survives Ctrl-C and a signal to this process group.
  const shell = spawn('/bin/sh', ['-s', 'dtest-watchdog'], {
    detached: true,
    // The working directory may be removed meanwhile, and the options may load files from it.
    cwd: '/',
    env: { ...process.env, NODE_OPTIONS: undefined },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.on('error', () => undefined).unref();
  return shell.pid === undefined ? undefined : shell.stdin.on('error', () => undefined);
}
