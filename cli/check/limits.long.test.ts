// The checks that these tests stop would run forever, so a test hangs if a limit has no effect.
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { inProcess } from '../testing/in-process.ts';
import { bin } from '../testing/installation.ts';

const cwd = mkdtempSync(join(tmpdir(), 'dtest-limits-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const formatWrite = (value: string): string =>
  ['invoke', 'ok']
    .map((type) => `${JSON.stringify({ process: 0, type, f: 'write', value })}\n`)
    .join('');

writeFileSync(join(cwd, 'endless.jsonl'), formatWrite('endless'));
writeFileSync(join(cwd, 'quick.jsonl'), formatWrite('quick'));
writeFileSync(
  join(cwd, 'model.mjs'),
  `import { writeSync } from 'node:fs';
import { defineModel } from 'dtest';
export default defineModel({
  name: 'blocking',
  operations: ['write'],
  init: null,
  step(state, { input }) {
    if (input !== 'endless') return input;
    writeSync(2, 'blocked\\n');
    for (;;);
  },
});`,
);

const check = (args: readonly string[], input: PassThrough | string = '') =>
  execa(process.execPath, [bin, 'check', '--json', ...args], { cwd, input, reject: false });

const blocking = ['--model', './model.mjs'];

describe('--timeout', () => {
  it('stops a check that never yields, and the next file is still checked', async () => {
    const files = ['endless.jsonl', 'quick.jsonl'];
    // The limit includes the start of a new process for the second file.
    const { stdout, exitCode } = await check([...files, ...blocking, '--timeout', '8s']);
    const summary = 'stopped because the time limit of 8000 ms ran out while checking';
    expect(JSON.parse(stdout)).toMatchObject({
      files: [
        { stoppedBy: 'timeout', format: 'jsonl', operations: 1, verdict: { summary } },
        { checkers: ['linearizable'] },
      ],
    });
    expect(exitCode).toBe(2);
  });

  it('stops waiting for standard input that is never closed, and for a pipe without a writer', async () => {
    const pipes = isLinux() ? ['silent'] : [];
    for (const pipe of pipes) await execa('mkfifo', [pipe], { cwd });
    const input = new PassThrough();
    input.write(formatWrite('quick'));
    const { stdout } = await check(['-', ...pipes, '--timeout', '100ms'], input);
    const files = ['standard input', ...pipes].map((file) => ({ file, stoppedBy: 'timeout' }));
    expect(JSON.parse(stdout)).toMatchObject({ valid: 'unknown', files });
  });
});

it.each(['SIGINT', 'SIGTERM'] as const)('%s stops a check that never yields', async (signal) => {
  const running = check(['endless.jsonl', 'quick.jsonl', ...blocking]);
  await once(running.stderr, 'data');
  running.kill(signal);
  const { stdout, exitCode } = await running;
  expect(JSON.parse(stdout)).toMatchObject({ valid: 'unknown', files: [{ stoppedBy: 'signal' }] });
  expect(exitCode).toBe(2);
});

describe.each([
  ['--export', ['--export', 'edn', '--output', 'out/history.edn']],
  ['--explain-input', ['--explain-input']],
])('%s', (_, args) => {
  it('is stopped by the time limit and leaves no file', async () => {
    mkdirSync(join(cwd, 'out'), { recursive: true });
    const { stdout, exitCode } = await check(
      ['-', ...args, '--timeout', '100ms'],
      new PassThrough(),
    );
    expect([exitCode, stdout]).toEqual([2, expect.stringContaining('time limit of 100 ms')]);
    expect(readdirSync(join(cwd, 'out'))).toEqual([]);
  });
});

it('SIGTERM stops --explain-input while its subprocess is blocked', async () => {
  writeFileSync(
    join(cwd, 'blocks-subprocess.mjs'),
    `import { writeSync } from 'node:fs';
export { default } from './model.mjs';
if (process.send) {
  writeSync(2, 'blocked\\n');
  for (;;);
}`,
  );
  const running = check(['quick.jsonl', '--explain-input', '--model', './blocks-subprocess.mjs']);
  await once(running.stderr, 'data');
  running.kill('SIGTERM');
  const { stdout, exitCode } = await running;
  expect(JSON.parse(stdout)).toMatchObject({ files: [], stopped: [{ file: 'quick.jsonl' }] });
  expect(exitCode).toBe(2);
});

it('the subprocess draws the page of --html', async () => {
  await inProcess(cwd, ['check', 'quick.jsonl', '--html', 'quick.html', '--timeout', '10m']);
  expect(readFileSync(join(cwd, 'quick.html'), 'utf8')).toContain('quick.jsonl');
});

it('the subprocess does not run the script of a caller that was started with --eval', async () => {
  const api = pathToFileURL(join(import.meta.dirname, '../../commands/check/check.ts'));
  const script = `if (process.send) process.exit(3);
    const { check } = await import(${JSON.stringify(api)});
    console.log((await check({ files: 'quick.jsonl', timeout: '10m' })).files[0].operations);`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script], { cwd });
  expect(stdout).toBe('1');
});
