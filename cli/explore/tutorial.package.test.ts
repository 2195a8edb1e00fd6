// Follows docs/tutorials/find-a-double-charge.md: the files, edits and commands are read from the page.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { applyDiff } from '../testing/apply-diff.ts';

const root = join(import.meta.dirname, '../..');
const page = readFileSync(join(root, 'docs/tutorials/find-a-double-charge.md'), 'utf8');

/** The result of each command on the page, in order. The output on the page must match too. */
const expectedResults = [
  { exitCode: 0, output: /^/ },
  { exitCode: 2, output: /^\? UNKNOWN +the scenario passes without faults/ },
  {
    exitCode: 1,
    output:
      /^✗ INVALID +1 of 2 cases: expected 1 charge, got 2\n[^]*INSERT INTO charges .*✗ applied, but the reply was lost[^]*--pin 'reset after web>db INSERT INTO charges VALUES \(\?, \?\) for id'/,
  },
  { exitCode: 1, output: /✗ INVALID +1 of 1 case: expected 1 charge, got 2/ },
  { exitCode: 1, output: /✗ INVALID +1 of 1 case: web exited with code 1: Error: read ECONNRESET/ },
  { exitCode: 0, output: /pass 1/ },
  { exitCode: 0, output: /^✓ VALID +\d+ cases passed/ },
];

/** Makes the checkout the project's dtest, without the time that a build takes. */
function linkCheckout(cwd: string): void {
  const directory = join(cwd, 'node_modules/dtest');
  mkdirSync(directory, { recursive: true });
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  writeFileSync(join(directory, 'package.json'), '{"type": "module", "main": "index.js"}');
  writeFileSync(join(directory, 'index.js'), `export * from '${join(root, 'index.ts')}';`);
  symlinkSync(join(root, 'bin/dtest.js'), join(cwd, 'node_modules/.bin/dtest'));
}

it('the tutorial finds, pins and fixes a double charge in an Express service', async () => {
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
});
