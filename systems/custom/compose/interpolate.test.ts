import { expect, it } from 'vitest';
import { interpolate } from './interpolate.ts';

const variables = { HOST: 'db', EMPTY: '' };

it.each([
  ['$HOST:1', 'db:1'],
  ['${HOST}x', 'dbx'],
  ['$$HOST', '$HOST'],
  ['${NONE}', ''],
  ['${NONE:-a}', 'a'],
  ['${EMPTY:-a}', 'a'],
  ['${EMPTY-a}', ''],
  ['${HOST:+a}', 'a'],
  ['${EMPTY:+a}', ''],
  ['${HOST:-${NONE}}', 'db'],
  ['${NONE:-$HOST}', 'db'],
  ['${NONE:-${EMPTY:-x}y}z', 'xyz'],
  ['${HOST:-${NONE:?unused}}', 'db'],
  ['$1', '$1'],
  ['a $ b', 'a $ b'],
])('%s in a Compose file is "%s"', (text, wanted) => {
  expect(interpolate(text, variables)).toBe(wanted);
});

it('a missing required variable is reported by name', () => {
  expect(() => interpolate('${NONE:?say who}', variables)).toThrow(
    'expected the variable NONE to be set: say who',
  );
});
