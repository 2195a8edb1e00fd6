import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { commands } from '../commands.ts';
import { inProcess } from '../testing/in-process.ts';

const scriptFor = async (shell: string): Promise<string> =>
  (await inProcess(import.meta.dirname, ['completion', shell])).stdout;

/** Returns bash's completions for the last argument. */
function offered(script: string, args: readonly string[]): readonly string[] {
  const typed = args.map((word) => `'${word}'`).join(' ');
  const ask = `COMP_WORDS=(${typed}); COMP_CWORD=${args.length - 1}; _dtest; printf '%s\n' "\${COMPREPLY[@]}"`;
  const output = execFileSync('bash', ['--norc', '-c', `${script}\n${ask}`], { encoding: 'utf8' });
  return output.trim().split('\n');
}

it('bash completes commands, their flags, and the values of flags', async () => {
  const script = await scriptFor('bash');
  expect(offered(script, ['dtest', ''])).toEqual([
    ...Object.keys(commands).sort(),
    '--help',
    '--version',
  ]);
  expect(offered(script, ['dtest', 'run', '--nem'])).toEqual([
    '--nemesis',
    '--nemesis-interval',
    '--nemesis-intensity',
    '--nemesis-file',
  ]);
  expect(offered(script, ['dtest', 'check', '--export', 'e'])).toEqual(['edn']);
  expect(offered(script, ['dtest', 'completion', 'f'])).toEqual(['fish']);
  // bash completes file names itself.
  expect(offered(script, ['dtest', 'check', '--html', ''])).toEqual(['']);
});

it('the script of every shell has every command', async () => {
  for (const shell of ['zsh', 'fish']) {
    const script = await scriptFor(shell);
    for (const name of Object.keys(commands)) expect(script).toContain(name);
  }
});

it('an unsupported shell is rejected', async () => {
  const { exitCode, stderr } = await inProcess(import.meta.dirname, ['completion', 'tcsh']);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('bash')]);
});
