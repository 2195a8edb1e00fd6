import { expect, it } from 'vitest';
import { http } from './http-requests.ts';
import { KeyUse } from './key-use.ts';

it.each([
  [{ read: 'GET /count -> n', increment: 'POST /next -> n' }, true],
  [{ read: 'GET /count -> n', increment: 'POST /next {"name": "{key}"}' }, false],
  [{ read: 'GET /all -> counts.{key}', increment: 'POST /next' }, false],
  [{ read: 'GET /count/{numericKey}', increment: 'POST /next' }, false],
  [{ read: 'GET /count', increment: 'POST /next', enqueue: 'POST /queues/{key}' }, true],
] as const)('the counter of %j ignores keys: %s', (requests, expected) => {
  const use = KeyUse.ofRequests(http(requests).requests);
  expect(use.ignoresKeys(['read', 'add-and-get'])).toBe(expected);
});

it('a transaction has keys although its request has no {key}', () => {
  const use = KeyUse.ofRequests(http({ txn: 'POST /txn {value}' }).requests);
  expect(use.ignoresKeys(['txn'])).toBe(false);
});

it('functions ignore keys until one of them reads its key', async () => {
  const use = new KeyUse();
  const args = { key: '1', value: 2 };
  const ask = () => use.ignoresKeys(['read', 'write']);
  await use.observe('read', args, () => Promise.reject(new Error('not ready'))).catch(() => null);
  expect(ask()).toBeUndefined();
  expect(await use.observe('read', args, (given) => (given as typeof args).value)).toBe(2);
  expect(ask()).toBe(true);
  await use.observe('write', args, (given) => JSON.stringify(given));
  await use.observe('write', args, () => null);
  expect(ask()).toBe(false);
});
