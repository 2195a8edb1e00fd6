// @module-tag gate
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inProcess } from './testing/in-process.ts';
import { createWorkspace } from './testing/workspace.ts';

interface Promised {
  readonly words: string;
  /** The working directory. Default: the parent of the results directory. */
  readonly folder?: string;
  readonly exitCode: number;
  /** A substring of the `--json` output. */
  readonly says?: string;
}

const released = join(import.meta.dirname, 'testing/released');
const commands = JSON.parse(readFileSync(join(released, 'commands.json'), 'utf8')) as Promised[];

describe('the results of dtest 0.1.0 open', () => {
  const { directory } = createWorkspace();
  cpSync(released, directory, { recursive: true });

  it.each(commands)('dtest $words', async ({ words, exitCode, says = '', ...more }) => {
    const done = await inProcess(join(directory, more.folder ?? '.'), [
      ...words.split(' '),
      '--json',
    ]);
    expect(done.exitCode, done.stderr).toBe(exitCode);
    const printed = JSON.parse(done.stdout) as unknown;
    expect(JSON.stringify(printed)).toContain(says);
  });
});
