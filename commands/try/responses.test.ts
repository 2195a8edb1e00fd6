import { expect, it } from 'vitest';
import type { Outcome } from '../../core/history/event.ts';
import { isRefusal, listAnswers, parseResponse } from './responses.ts';

const fail = (response: string): Outcome => ({
  phase: 'fail',
  reason: 'unclear',
  error: response,
  raw: { request: 'GET /kv/a', response },
});

it.each([
  ['{"data":{"value":"7341"}}', 'data.value'],
  ['{"2000000001":7341}', '{key}'],
  ['Value: 7341', String.raw`/^Value: (\d+)$/`],
  ['12:00 key 2000000001 = 7341 (term 2)', String.raw`/key \d+ = (\d+)/`],
  ['[c-0b5137] > 2000000001 = 7341 (68ms)', String.raw`/\d+ = (\d+)/`],
  ['7341 (2ms)', String.raw`/^(\d+) \([\d.]+ ?\S?s\)$/`],
  ['connected\n7341\nbye', String.raw`/^(\d+)$/`],
])('finds the value in %j', (body, answer) => {
  expect(listAnswers({ status: 200, body }, 7341)).toContain(answer);
});

it('takes the response after the redirects', () => {
  expect(parseResponse(fail('307 to a:1/kv, then 200 5'))).toEqual({ status: 200, body: '5' });
});

it.each([
  ['500 leader not found', true],
  ['200 {"success":false,"leader":"n2"}', true],
  ['1 MOVED 3 127.0.0.1:7001', true],
  ['500 key not found on the leader', false],
  ['500', false],
])('tells whether %s is a refusal', (response, expected) => {
  expect(isRefusal(fail(response))).toBe(expected);
});
