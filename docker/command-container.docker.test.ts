import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { connectLocalEngine, runInContainer } from './command-container.ts';
import { ensureNodeBase } from './images/index.ts';

const directory = createSuiteDirectory();

async function runScript(script: string, input?: string) {
  const engine = await connectLocalEngine();
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const code = await runInContainer(engine, {
    runId: 'command-test',
    owner: '',
    image: await ensureNodeBase(engine.streams, () => undefined),
    command: ['sh', '-c', script],
    cwd: directory,
    environment: {},
    directories: [{ source: directory, target: directory }],
    stdin: input === undefined ? undefined : (Readable.from([input]) as NodeJS.ReadStream),
    stdout,
    stderr,
  });
  return { code, stdout: await text(stdout.end()), stderr: await text(stderr.end()) };
}

it('a command gets exactly its input, and has its own output, errors and exit code', async () => {
  expect(await runScript('cat; echo problem >&2; exit 7', 'continue\n')).toEqual({
    code: 7,
    stdout: 'continue\n',
    stderr: 'problem\n',
  });
});

it('a command can write only where its files outlast the container', async () => {
  const { stderr } = await runScript('echo kept > result; echo lost > /tmp/result');
  expect(readFileSync(join(directory, 'result'), 'utf8')).toBe('kept\n');
  expect(stderr).toContain('Read-only file system');
});
