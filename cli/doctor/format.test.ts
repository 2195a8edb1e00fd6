import { expect, it } from 'vitest';
import { formatChecks } from './format.ts';

it('all text starts in one column, whatever the length of a name', () => {
  const text = formatChecks([
    { what: 'world local', state: 'good', found: 'FOUND' },
    { what: 'a name that is longer than thirty characters', state: 'info', found: 'FOUND\nFOUND' },
    { what: 'world docker', state: 'missing', found: 'FOUND '.repeat(9).trim(), help: 'FOUND' },
  ]);
  const columns = text.split('\n').map((line) => line.indexOf('FOUND'));
  expect(columns).toEqual([51, 51, 51, 51, 51, 51, -1, -1]);
});

it('a command is not wrapped, so that it can be copied', () => {
  const command = `run ${'--flag '.repeat(20)}`.trim();
  const text = formatChecks([
    { what: 'links', state: 'info', found: `use \`${command}\``, command },
  ]);
  expect(text.split('\n')).toContain(command);
  expect(text).toContain(`\`${command}\``);
});
