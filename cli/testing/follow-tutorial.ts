// Follows a tutorial in a new project: the files, edits and commands are read from its page.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { applyDiff } from './apply-diff.ts';

const root = join(import.meta.dirname, '../..');

/** The result of a command. The output on the page must match too. */
interface Expected {
  readonly exitCode: number;
  readonly output: RegExp;
}

/** Makes the checkout the project's dtest, without the time that a build takes. */
function linkCheckout(cwd: string): void {
  const directory = join(cwd, 'node_modules/dtest');
  mkdirSync(directory, { recursive: true });
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  writeFileSync(join(directory, 'package.json'), '{"type": "module", "main": "index.js"}');
  writeFileSync(join(directory, 'index.js'), `export * from '${join(root, 'index.ts')}';`);
  symlinkSync(join(root, 'bin/dtest.js'), join(cwd, 'node_modules/.bin/dtest'));
}

export async function followTutorial(
  name: string,
  expectedResults: readonly Expected[],
): Promise<void> {
  const page = readFileSync(join(root, 'docs/tutorials', name), 'utf8');
  const cwd = mkdtempSync(join(tmpdir(), 'dtest-tutorial-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'package.json'), '{"private": true}');
  const remaining = [...expectedResults];

  for (const [, language, block = ''] of page.matchAll(/^```(\w+)\n([^]*?)^```/gm)) {
    const file = /^(?:\/\/|--) (\S+)\n/.exec(block)?.[1];
    if (file !== undefined) writeFileSync(join(cwd, file), block);
    if (language === 'diff') applyDiff(cwd, block);
    if (language !== 'console') continue;

    const [, command = '', shownOutput] = /^\$ (.*)\n([^]*)/.exec(block) ?? [];
    const expected = remaining.shift();
    if (expected === undefined) throw new Error(`add a result for \`${command}\``);
    const [program = '', ...args] = command.split(' ');
    const env = { NO_COLOR: '1', npm_config_audit: 'false', npm_config_prefer_offline: 'true' };
    const { exitCode, stdout, stderr } = await execa(program, args, { cwd, env, reject: false });
    expect(exitCode, `${command}\n${stdout}\n${stderr}`).toBe(expected.exitCode);
    expect(stdout).toMatch(expected.output);
    expect(shownOutput).toMatch(expected.output);
    if (program === 'npm') linkCheckout(cwd);
  }
  expect(remaining).toEqual([]);
}
