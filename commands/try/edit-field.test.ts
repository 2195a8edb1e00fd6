import { expect, it } from 'vitest';
import { editField } from './edit-field.ts';

const inMemory = { field: 'inMemory', value: 'true' };
const define = (fields: string): string => `export default defineSystem({${fields}});\n`;

it.each([
  [" name: 'a' ", " name: 'a', inMemory: true "],
  ["\n\tname: 'a', // A { note.\n", "\n\tname: 'a', // A { note.\n\tinMemory: true,\n"],
  ["\r\n  name: 'a',\r\n", "\r\n  name: 'a',\r\n  inMemory: true,\r\n"],
  ["\n  name: 'a' // Note.\n", "\n  name: 'a', inMemory: true // Note.\n"],
  [" name: 'ключ 😀' as const, 'inMemory': false ", " name: 'ключ 😀' as const, 'inMemory': true "],
  [' inMemory ', ' inMemory: true '],
  [' env: { inMemory: 1 } ', ' env: { inMemory: 1 }, inMemory: true '],
  [' inMemory: false, ...rest ', ' inMemory: false, ...rest, inMemory: true '],
])('sets a field of {%j}', (before, after) => {
  expect(editField(define(before), inMemory)).toBe(define(after));
});

it('finds a definition in a constant, after code with types', () => {
  const source =
    'type É = { a: "ü" };\nconst all: System<É> = defineSystem<É>({ a: 1 });\nexport default all;';
  expect(editField(source, inMemory)).toBe(source.replace('a: 1', 'a: 1, inMemory: true'));
});

it.each([
  ['\n roles: {\n  a: {},\n  "set-up": { nodes: 1 },\n },\n', '\n roles: {\n  a: {},\n },\n'],
  [' roles: { "set-up": {}, a: {} } ', ' roles: { a: {} } '],
])('removes a role of {%j}', (before, after) => {
  const removal = { within: ['roles'], field: 'set-up', value: '' };
  expect(editField(define(before), removal)).toBe(define(after));
});

it.each([define(' roles '), define(' roles: listRoles() '), 'export default create();'])(
  'changes nothing that is not written out: %s',
  (source) => {
    const change = { within: ['roles', 'db'], field: 'clients', value: 'true' };
    expect(editField(source, change)).toBeNull();
  },
);
