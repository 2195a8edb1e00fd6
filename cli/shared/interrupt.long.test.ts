// @module-tag gate
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { type TerminalOptions, openTerminal } from '../testing/terminal.ts';

/** Prints the reason of its abort at each SIGINT. It repeats the first one, as npm does, and exits with code 0 after SIGUSR2. */
const program = `
  import { interruptible } from ${JSON.stringify(join(import.meta.dirname, 'interrupt.ts'))};
  const { signal } = interruptible(() => undefined);
  let isCopied = false;
  process.on('SIGINT', () => {
    console.log(signal.reason.name);
    if (!isCopied) process.kill(process.pid, 'SIGINT');
    isCopied = true;
  });
  process.on('SIGUSR2', () => process.exit(0));
  setInterval(() => undefined, 1000);
  console.log('ready');`;

function start(options: Partial<TerminalOptions>) {
  const child = execa(process.execPath, ['--input-type=module', '-e', program], {
    ...options,
    reject: false,
  });
  const lines = child.iterable({ preserveNewlines: false })[Symbol.asyncIterator]();
  const readLine = async (): Promise<unknown> => (await lines.next()).value;
  return { child, readLine };
}

it.each([
  ['without a terminal is a termination', false, '', 'Termination'],
  ['in a CI job with a terminal is a termination', true, 'true', 'Termination'],
  ["in a terminal is the user's choice", true, '', 'AbortError'],
])('SIGINT %s, and its copy changes nothing', async (_, hasTerminal, CI, reason) => {
  using terminal = openTerminal();
  const { child, readLine } = start({ ...(hasTerminal && terminal.options), env: { CI } });
  expect(await readLine()).toBe('ready');
  child.kill('SIGINT');
  expect([await readLine(), await readLine()]).toEqual([reason, reason]);
  child.kill('SIGUSR2');
  expect((await child).exitCode).toBe(0);
});

it('a later Ctrl-C exits at once', async () => {
  using terminal = openTerminal();
  const { child, readLine } = start(terminal.options);
  expect(await readLine()).toBe('ready');
  await eventually('the exit', () => {
    if (child.nodeChildProcess.exitCode === null) process.kill(child.pid!, 'SIGINT');
    return child.nodeChildProcess.exitCode !== null;
  });
  expect((await child).exitCode).toBe(130);
});
