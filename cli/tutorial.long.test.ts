// Follows docs/test-a-service.md: the commands and edits are read from the page.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { applyDiff, readSource } from './testing/apply-diff.ts';
import { bin } from './testing/installation.ts';
import { whyMachineUnsupported } from '../worlds/simulator/native/support.ts';

const root = join(import.meta.dirname, '..');
const page = readFileSync(join(root, 'docs/test-a-service.md'), 'utf8');

/** The result of each command on the page, in order. The output on the page must match too. */
const expectedResults = [
  { exitCode: 0, output: /dtest\.system\.ts and dtest\.config\.ts/ },
  { exitCode: 0, output: /^✓ VALID +the system file works/ },
  { exitCode: 1, output: /^✗ INVALID +not linearizable/ },
  { exitCode: 1, output: /from [\d,]+ operations to \d+ .*shrunk\.jsonl/ },
  { exitCode: 0, output: /^✓ VALID +all [\d,]+ operations .* linearizable as cas-register/ },
  { exitCode: 1, output: /^✗ INVALID [^]*lost write, after a power loss/, isSimulated: true },
  { exitCode: 0, output: /^✓ VALID +the saved failure did not recur/, isSimulated: true },
  { exitCode: 0, output: /^✓ VALID +no failure in 4 runs/, isSimulated: true },
];

it('the tutorial finds and fixes the race and the lost write in examples/key-value', async () => {
  const parent = mkdtempSync(join(tmpdir(), 'dtest-tutorial-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  let cwd = join(parent, 'checkout');
  mkdirSync(cwd);
  symlinkSync(join(root, 'examples'), join(cwd, 'examples'));
  const remaining = [...expectedResults];

  for (const [, language, block = ''] of page.matchAll(/^```(\w+)\n([^]*?)^```/gm)) {
    if (language === 'sh') cwd = (await execa('sh', ['-ec', `${block}pwd`], { cwd })).stdout;
    if (language === 'diff') applyDiff(cwd, block);
    if (language === 'ts') expect(readSource(join(cwd, 'dtest.system.ts'))).toBe(block);
    if (language === 'js') expect(readSource(join(cwd, 'server.js'))).toContain(block);
    if (language !== 'console') continue;

    const [, command = '', shownOutput] = /^\$ dtest (.*)\n([^]*)/.exec(block) ?? [];
    const expected = remaining.shift();
    if (expected === undefined) throw new Error(`add a result for \`dtest ${command}\``);
    if (expected.isSimulated === true && whyMachineUnsupported() !== null) continue;
    const args = [bin, ...command.split(' ')];
    const { exitCode, stdout, stderr } = await execa(process.execPath, args, {
      cwd,
      reject: false,
      env: { NO_COLOR: '1' },
    });
    expect(exitCode, `dtest ${command}\n${stdout}\n${stderr}`).toBe(expected.exitCode);
    expect(stdout).toMatch(expected.output);
    expect(shownOutput).toMatch(expected.output);
  }
  expect(remaining).toEqual([]);
});
