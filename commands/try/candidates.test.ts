import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { type Sample, listAbsentRules, listOkRules } from './candidates.ts';

const session = (result: string): string => `Connected to primary\n${result}\nBye`;

function sample(status: number, body: string): Sample {
  return { response: { status, body }, reference: { status: 0, body: session('> 7341') } };
}

/** Evaluates the source of a condition, and applies it to a body. */
function matches(condition: string | undefined, body: string): boolean {
  const patterns = runInNewContext(`[${condition?.replace(/^\w+: /, '') ?? ''}].flat()`) as {
    readonly body: string | RegExp;
  }[];
  return patterns.some((each) =>
    typeof each.body === 'string' ? each.body === body : each.body.test(body),
  );
}

it.each([
  [0, 'entry 3', 'entry 14', 'entry 14 dropped'],
  [0, 'OK 3', 'OK 14', 'NOT OK 14'],
  [0, '', '', 'error'],
  [0, '1', '1', '0'],
  [0, 'code=0 index=3', 'code=0 index=4', 'code=2 index=4'],
  [0, session('> Value: OK'), 'Connected to replica\n> Value: OK', session('> Value: NOT OK')],
  [0, session('[c-0b5137] OK (9.1 ms)'), '[c-ffa012] OK (1s)', '[c-ffa012] not OK (1s)'],
  [0, session('Dec 26 8:16 AM SUCCESS'), 'Jan 2 1:00 PM SUCCESS', 'Jan 2 1:00 PM NO SUCCESS'],
])('generalizes the acknowledgment %i %j, but not to an error', (status, body, same, error) => {
  const conditions = listOkRules([sample(status, body)]);
  expect(matches(conditions[0], same)).toBe(true);
  expect(conditions.filter((each) => matches(each, error))).toEqual([]);
});

it.each([
  [0, 'not yet committed'],
  [0, 'queued'],
  [0, session('stored locally\nreplication failed')],
  [0, 'OK, but a replica is unreachable'],
  [1, ''],
  [1, 'SUCCESS'],
  [1, 'ERR stored on one node'],
  [200, '{"success":false}'],
  [202, '{}'],
  [500, 'stored'],
])('proposes no `ok` for %i %j, even if the write took effect', (status, body) => {
  expect(listOkRules([sample(status, body)])).toEqual([]);
});

it.each([
  [200, '{"value":""}', '{"value":""}', '{"value":"","error":"busy"}'],
  [200, '{"node":"ann","value":""}', '{"node":"bob","value":""}', '{"node":"","value":""}'],
  [0, 'none (1.5ms)', 'none (2s)', 'none (timeout)'],
  [0, '404 Not Found', '404 Not Found', '503 Not Found'],
  [500, 'key 2000000001 not found', 'key 4 not found', 'leader not found'],
  [0, session('> not found'), 'Connected to replica\n> not found', session('> leader not found')],
  [200, 'via 2\nValue = "", e = <nil>', 'Value = "", e = <nil>', 'Value = "", e = closed'],
])('generalizes the missing key %i %j, but not to an error', (status, body, same, error) => {
  const conditions = listAbsentRules([sample(status, body)]);
  expect(matches(conditions[0], same)).toBe(true);
  expect(conditions.filter((each) => matches(each, error))).toEqual([]);
});

it.each([
  [0, 'ERROR'],
  [1, ''],
  [0, session('connection refused\n(nil)')],
  [200, '{"success":false}'],
  [400, ''],
  [500, 'leader not found'],
  [503, 'key not found'],
])('proposes no `absent` for %i %j', (status, body) => {
  expect(listAbsentRules([sample(status, body)])).toEqual([]);
});

it('covers the wording of each node, but not a refusal', () => {
  const bodies = ['no value', 'the leader has no value', 'not the leader'];
  const [condition] = listAbsentRules(bodies.map((body) => sample(0, body)));
  expect(bodies.map((body) => matches(condition, body))).toEqual([true, true, false]);
});
