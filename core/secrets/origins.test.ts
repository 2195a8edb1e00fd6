import * as fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import { forgetSecrets, maskSecrets } from './mask.ts';
import {
  discoverInFile,
  discoverInRequest,
  discoverInSource,
  discoverInStart,
  discoverInVariables,
  discoverOutsideValue,
} from './origins.ts';

afterEach(forgetSecrets);

it.each([
  '8080',
  '1.27.5',
  '250ms',
  '127.0.0.1',
  'drops-writes',
  'n1',
  '/usr/local/bin:/usr/bin',
  './build/server',
  'application/json',
  'db.internal',
  'kv-0:2379,kv-1:2379',
  'http://localhost:8080/api/v1',
])('%s is an ordinary value', (value) => {
  expect(discoverOutsideValue(value)).toBe(false);
});

it.each([
  'Autumn2031!',
  'staple in the horse',
  'purple-monkey-dishwasher',
  'http://ann:pw@db:5432',
  '4111111111111111111',
])('%s is masked as a whole', (value) => {
  discoverOutsideValue(`${value}\n`);
  expect(maskSecrets(`sent ${value} twice`)).toBe('sent *** twice');
});

it('a password of a password manager is masked, whatever its symbols are', async () => {
  const character = fc.integer({ min: 33, max: 126 }).map((code) => String.fromCharCode(code));
  const passwords = await fc.sample(
    fc.noBias(fc.string({ unit: character, minLength: 16, maxLength: 16 })),
    {
      seed: 1,
      numRuns: 1000,
    },
  );
  expect(passwords.filter((each) => !discoverOutsideValue(each))).toEqual([]);
});

it('only the variables that a module names are secrets', () => {
  discoverInSource('const { SALT } = process.env;', { SALT: 'a!b?c$d', LANG: 'en_US.UTF-8' });
  expect(maskSecrets('a!b?c$d en_US.UTF-8')).toBe('*** en_US.UTF-8');
});

it('a value of a larger file is a secret only if a request contains it', () => {
  discoverInFile('{"title": "The small store", "door": "open; sesame"}');
  discoverInRequest('GET {key} open; sesame', {});
  expect(maskSecrets('The small store: open; sesame')).toBe('The small store: ***');
});

it('a value of a larger file is a secret if a node is started with it', () => {
  discoverInFile('{"name": "left!out", "door": "open!sesame"}');
  discoverInStart(['./server', '--door=open!sesame']);
  expect(maskSecrets('left!out open!sesame')).toBe('left!out ***');
});

it('the variables of a file are secrets, unless they only configure something', () => {
  discoverInVariables({ DOOR: 'a!b?c$d', DB_PASS: 'marmalade', TITLE: 'My shop', HOST: 'db:5432' });
  expect(maskSecrets('a!b?c$d, marmalade, My shop, db:5432')).toBe('***, ***, My shop, db:5432');
});
