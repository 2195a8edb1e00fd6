import { expect, it } from 'vitest';
import { describeClientError, findClientError } from './client-errors.ts';

const wrap = (cause: unknown): Error => new TypeError('fetch failed', { cause });

it.each([
  ['a wrong program', new ReferenceError('x is not defined'), true],
  ['wrong parsing behind another error', new Error('read', { cause: new SyntaxError('no') }), true],
  ['a network error of fetch', wrap(new Error('connect ECONNREFUSED')), false],
  ['a network error of fetch without a reason', wrap(undefined), false],
  ["a driver's error", new Error('TypeError: unknown column type'), false],
  ['a thrown text', 'TypeError', false],
])("%s is the client's own mistake: %3$s", (_, error, isOwn) => {
  expect(describeClientError(error) !== undefined).toBe(isOwn);
});

it("names the first line of the user's code, and is found where it is quoted", () => {
  const stack = [
    'TypeError: no',
    '    at JSON.parse (<anonymous>)',
    '    at parse (node:internal/deps/undici/undici:5738:19)',
    '    at get (/shop/node_modules/driver/index.js:4:2)',
    '    at async file:///shop/kv.system.ts:12:5',
  ].join('\n');
  const description = describeClientError(Object.assign(new TypeError('no'), { stack }));
  expect(description).toBe('the client threw TypeError at kv.system.ts:12: no');
  expect(findClientError(`not connected: ${description}`)).toBe(description);
});
