import { expect, it } from 'vitest';
import { LockoutWatch } from './lockout.ts';

function watch(...answers: [operation: string, status: number][]) {
  const lockout = new LockoutWatch();
  return answers.map(([name, status]) => lockout.add(name, { status, body: null })).at(-1);
}

it('names the write after which all others fail', () => {
  const refusals = ['a', 'b', 'c', 'd'].map((name): [string, number] => [name, 401]);
  expect(watch(['a', 200], ['logout', 204], ...refusals)).toMatch(
    /^every write got status 401 after a, logout; /,
  );
  const silences = refusals.map(([name]): [string, number] => [name, 0]);
  expect(watch(['shutdown', 202], ...silences)).toMatch(
    /^no write got an answer after shutdown, a; /,
  );
  expect(watch(...refusals)).toBeUndefined();
  expect(watch(['a', 200], ...refusals.toSpliced(2, 0, ['e', 404]))).toBeUndefined();
  expect(
    watch(['a', 200], ...refusals.map((): [string, number] => ['login', 401])),
  ).toBeUndefined();
});
