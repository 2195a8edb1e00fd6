import { expect, it } from 'vitest';
import { applyChange } from './edits.ts';

const answer = { op: 'read', answer: 'data.value' };
const condition = { op: 'read', condition: 'absent: 400' };

it.each([
  ["read: 'GET /{key} -> value', // Note.", answer, "read: 'GET /{key} -> data.value', // Note."],
  [
    "http({ read: 'GET /{key}', write: 'PUT /{key}' })",
    condition,
    "http({ read: { request: 'GET /{key}', absent: 400 }, write: 'PUT /{key}' })",
  ],
  [
    "read: { request: 'GET /{key}', ok: 200 },",
    condition,
    "read: { request: 'GET /{key}', absent: 400, ok: 200 },",
  ],
  ["read: { request: 'GET /{key}', absent: 404 },", condition, null],
  ["read: 'GET /{key} -> value',", { op: 'read', answer: '' }, "read: 'GET /{key}',"],
  ['read: (key) => get(key),', answer, null],
])('changes only a request that it understands: %s', (line, change, expected) => {
  expect(applyChange(line, change)).toBe(expected ?? line);
});
