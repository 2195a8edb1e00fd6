import { spawn } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type Session, createSession, scriptTimeoutMs } from './shell.ts';

function startShell(): Session {
  const bash = spawn('bash');
  onTestFinished(() => void bash.kill('SIGKILL'));
  return createSession(bash.stdin, bash.stdout, 'n1');
}

it('a script does not time out because this process was blocked', async () => {
  const shell = startShell();
  // After this phase of the event loop, timers run before any output is read.
  await setImmediate();
  const output = shell.run('echo done');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, scriptTimeoutMs + 1);
  expect(await output).toBe('done\n');
});

it('a script that never ends times out', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const output = startShell().run('kill -STOP $$');
  vi.advanceTimersByTime(scriptTimeoutMs);
  await expect(output).rejects.toThrow('A script in n1 did not finish within 10 s');
});
