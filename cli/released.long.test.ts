import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import * as library from '../index.ts';
import { commands } from './commands.ts';
import { inProcess } from './testing/in-process.ts';
import { createWorkspace } from './testing/workspace.ts';

interface Promised {
  readonly words: string;
  /** The working directory. Default: the parent of the results directory. */
  readonly folder?: string;
  readonly exitCode: number;
  /** A substring of the `--json` output. */
  readonly says?: string;
  /** Field paths of the `--json` output, such as `files[].verdict.valid`. */
  readonly fields: readonly string[];
}

interface Promises {
  readonly exports: readonly string[];
  readonly flags: Readonly<Record<string, readonly string[]>>;
  readonly commands: readonly Promised[];
}

const released = join(import.meta.dirname, 'testing/released');
const promises = JSON.parse(readFileSync(join(released, 'promises.json'), 'utf8')) as Promises;

/** Yields the path of every primitive value. */
function* fieldsOf(value: unknown, path = ''): Generator<string> {
  if (Array.isArray(value)) for (const each of value) yield* fieldsOf(each, `${path}[]`);
  else if (typeof value !== 'object' || value === null) yield path;
  else {
    for (const [name, inner] of Object.entries(value)) {
      yield* fieldsOf(inner, path === '' ? name : `${path}.${name}`);
    }
  }
}

/** Whether a field exists only if a particular operation or fault remains in a shrunk run. */
function dependsOnShrinking(command: string, field: string): boolean {
  const pattern =
    /\.byOp\.cas\.|\.fault\.(?:alone|data\.cut)|\.operations\[\]\.(?:input|output)\[\]/;
  return command.startsWith('shrink ') && pattern.test(field);
}

describe('compatibility with dtest 0.1.0', () => {
  const { directory } = createWorkspace();
  cpSync(released, directory, { recursive: true });

  it('all exports still exist', () => {
    expect(Object.keys(library)).toEqual(expect.arrayContaining([...promises.exports]));
  });

  it.each(Object.entries(promises.flags))('dtest %s accepts every released flag', (name, flags) => {
    const command = Object.entries(commands).find(([each]) => each === name)?.[1];
    const taken = Object.entries(command?.flags ?? {}).map(([flag, { char }]) =>
      char === undefined ? `--${flag}` : `--${flag} -${char}`,
    );
    expect(taken).toEqual(expect.arrayContaining([...flags]));
  });

  it.each(promises.commands)('dtest $words', async ({ words, exitCode, says = '', ...more }) => {
    const done = await inProcess(join(directory, more.folder ?? '.'), [
      ...words.split(' '),
      '--json',
    ]);
    expect(done.exitCode, done.stderr).toBe(exitCode);
    const printed = JSON.parse(done.stdout) as unknown;
    expect(JSON.stringify(printed)).toContain(says);
    const fields = new Set(fieldsOf(printed));
    const promised = more.fields.filter((field) => !dependsOnShrinking(words, field));
    expect(promised.filter((field) => !fields.has(field))).toEqual([]);
  });
});
