// Follows a tutorial in a new project: the files, edits and commands are read from its page.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { applyDiff } from './apply-diff.ts';
import { copyInstallation } from './installation.ts';

const root = join(import.meta.dirname, '../..');

/** The result of a command. The output on the page must match too. */
interface Expected {
  readonly exitCode: number;
  readonly output: RegExp;
  /** Puts values from the earlier output into the command, where the page tells the reader to. */
  readonly adapt?: (command: string, earlierOutput: string) => string;
}

/** With `example`, the project starts as a copy of that directory of examples/, with dtest installed. */
export async function followTutorial(
  name: string,
  expectedResults: readonly Expected[],
  example?: string,
): Promise<void> {
  const page = readFileSync(join(root, 'docs/tutorials', name), 'utf8');
  const cwd = mkdtempSync(join(tmpdir(), 'dtest-tutorial-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  copyInstallation(cwd);
  const env = {
    NO_COLOR: '1',
    TERM: 'dumb',
    npm_config_audit: 'false',
    npm_config_prefer_offline: 'true',
  };
  if (example !== undefined) cpSync(join(root, 'examples', example), cwd, { recursive: true });
  let earlierOutput = '';
  const remaining = [...expectedResults];

  for (const [, language, block = ''] of page.matchAll(/^```(\w+)\n([^]*?)^```/gm)) {
    const file = /^(?:\/\/|--) (\S+)\n/.exec(block)?.[1];
    if (file !== undefined) writeFileSync(join(cwd, file), block);
    if (language === 'diff') applyDiff(cwd, block);
    if (language !== 'console') continue;

    const [, command = '', shownOutput = ''] = /^\$ (.*)\n([^]*)/.exec(block) ?? [];
    expect(shownOutput, 'only the first command of a block runs').not.toMatch(/^\$ /m);
    const expected = remaining.shift();
    if (expected === undefined) throw new Error(`add a result for \`${command}\``);
    const input = (shownOutput.match(/(?<=^\(dlv\) ).*\n/gm) ?? []).join('');
    const adapted = expected.adapt?.(command, earlierOutput) ?? command;
    const { exitCode, stdout, stderr } = await execa(adapted, {
      cwd,
      env,
      input,
      shell: true,
      reject: false,
    });
    earlierOutput += stdout;
    expect(exitCode, `${command}\n${stdout}\n${stderr}`).toBe(expected.exitCode);
    expect(stdout).toMatch(expected.output);
    expect(shownOutput).toMatch(expected.output);
  }
  expect(remaining).toEqual([]);
}
