import { expect, it } from 'vitest';
import { CredentialWatch } from './credentials.ts';

function watch(...answers: [operation: string, status: number][]) {
  const credentials = new CredentialWatch();
  return answers.map(([name, status]) => credentials.add(name, { status, body: null })).at(-1);
}

it('names the write after which all others are unauthorized', () => {
  const refusals = ['a', 'b', 'c', 'd'].map((name): [string, number] => [name, 401]);
  expect(watch(['a', 200], ['logout', 204], ...refusals)).toMatch(/^after logout, every write/);
  expect(watch(...refusals)).toBeUndefined();
  expect(watch(['a', 200], ...refusals.toSpliced(2, 0, ['e', 404]))).toBeUndefined();
  expect(
    watch(['a', 200], ...refusals.map((): [string, number] => ['login', 401])),
  ).toBeUndefined();
});
