import { expect, it } from 'vitest';
import type { Op } from '../../../core/history/event.ts';
import type { ClientTarget } from '../operations.ts';
import { bindFunctions } from './client-functions.ts';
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
  const ask = () => use.ignoresKeys(['read', 'write']);
  const call = (name: string, work: (args: { readonly value: number }) => unknown) => {
    const op: Op = { op: name, key: 1, value: 2 };
    return use.observe(name, (onKeyRead) =>
      bindFunctions({ [name]: work }).perform(op, {} as ClientTarget<unknown>, onKeyRead),
    );
  };
  await call('read', () => Promise.reject(new Error('not ready'))).catch(() => null);
  expect(ask()).toBeUndefined();
  expect(await call('read', ({ value }) => value)).toBe(2);
  expect(ask()).toBe(true);
  await call('write', (args) => JSON.stringify(args));
  await call('write', () => null);
  expect(ask()).toBe(false);
});
