import { spawn } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createPacketNetwork } from './packet-network.ts';
import { type Session, createSession, getScriptTimeoutMs, scriptTimeoutMs } from './shell.ts';

function startShell(timeoutMs?: number): Session {
  const bash = spawn('bash');
  onTestFinished(() => void bash.kill('SIGKILL'));
  return createSession(bash.stdin, bash.stdout, 'n1', timeoutMs);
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

it('a script may take as long as the nodes may take to start', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const shell = startShell(getScriptTimeoutMs({ startTimeoutMs: 90_000 }));
  const output = shell.run('kill -STOP $$');
  vi.advanceTimersByTime(89_000);
  expect(shell.alive()).toBe(true);
  vi.advanceTimersByTime(1000);
  await expect(output).rejects.toThrow('within 90 s');
});

it.each(['mechanism', 'impairmentMechanisms'] as const)(
  'a timeout in the search for a %s is not blamed on the kernel',
  async (search) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const shell = startShell();
    const stopped = shell.run('kill -STOP $$').catch(() => undefined);
    const network = createPacketNetwork([{ id: 'n1', address: '10.0.0.1', shell }]);
    const found = network[search]();
    vi.advanceTimersByTime(scriptTimeoutMs);
    await expect(found).rejects.toThrow(/^A script in n1 did not finish.*`startTimeoutMs`/s);
    await stopped;
  },
);
