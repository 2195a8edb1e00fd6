import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { quoteSavedCommand } from './saved-command.ts';

it('a command that dtest wrote is unchanged', () => {
  const args = ['run', '--threshold', 'p99<50ms', '-s', "maelstrom:sh -c 'echo $x'", ''];
  const command = `dtest ${args.map(shellQuote).join(' ')}`;
  expect(quoteSavedCommand(command)).toBe(command);
});

it.for([
  'dtest run; echo ran',
  'dtest run $(echo ran >&2)',
  "dtest run 'a'`echo ran >&2`",
  "dtest run '\necho ran\n'",
  "dtest run \\'; echo ran #'",
  'echo ran',
])('a shell that is given the saved line %j starts only dtest', (saved) => {
  const script = `exec 2>&1; dtest() { echo dtest; }; ${quoteSavedCommand(saved)}`;
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe('dtest\n');
  expect(quoteSavedCommand(saved)).not.toContain('\n');
});
