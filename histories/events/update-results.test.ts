import { expect, it } from 'vitest';
import { checkRecords, followChoices } from '../../commands/testing/check-text.ts';
import { type Row, put, sequence } from '../../commands/testing/records.ts';

const call = (op: string, result: unknown, value?: unknown): Row => ({
  op,
  key: 'k',
  value,
  result,
});
const start = [put('ab'), call('get', 'ab')];
const remove = (more: Row): Row => ({ op: 'delete', key: 'k', ...more });

it.each<[string, readonly Row[], Row, Row]>([
  ['delete=existed', [...start, call('delete', true)], call('delete', false), call('delete', true)],
  ['delete=existed', start, call('delete', 1), call('delete', 0)],
  ['delete=existed', start, remove({ found: true }), remove({ found: false })],
  ['delete=existed', start, remove({}), remove({ error: 'no such key' })],
  ['delete=previous', [...start, put('c')], call('delete', 'c'), call('delete', 'ab')],
  ['append=new', start, call('append', 'abc', 'c'), call('append', 'ac', 'c')],
  ['append=new', start, call('append', 'abc', 'c'), call('append', 'c', 'c')],
  ['append=length', start, call('append', 3, 'c'), call('append', 1, 'c')],
  [
    'append=previous',
    [...start, call('append', 'ab', 'c')],
    call('append', 'abc', 'd'),
    call('append', 'ab', 'd'),
  ],
  ['increment=new', [call('incr', '1')], call('incr', '2'), call('incr', '1')],
  ['increment=new', [call('bump', 2, 2)], call('bump', 4, 2), call('bump', 2, 2)],
])(
  'a wrong result is never valid, and invalid with --results %s: %#',
  async (results, before, right, wrong) => {
    const check = async (last: Row, options = {}): Promise<string> =>
      (await checkRecords(sequence(...before, last), { rename: 'bump=increment', ...options }))
        .verdict.valid;
    expect([await check(right), await check(right, { results })]).toEqual(['valid', 'valid']);
    expect(await check(wrong)).not.toBe('valid');
    expect(await check(wrong, { results })).toBe('invalid');
    expect(await check(wrong, { results, stream: true })).toBe('invalid');
  },
);

it.each<[string, readonly Row[]]>([
  ['true only acknowledges a delete', [...start, call('delete', true), call('delete', true)]],
  ['an increment returns the previous value', [call('incr', 0), call('incr', 1), call('get', 2)]],
])('asks whether %s', async (_, rows) => {
  expect(await followChoices(sequence(...rows))).toEqual(['unknown', 'valid', 'invalid']);
});

it('a result may be all that shows a write that timed out', async () => {
  const rows = [...start, call('delete', 1), put('z', { error: 'timeout' }), call('delete', 1)];
  expect(await followChoices(sequence(...rows))).toEqual(['valid']);
});

it('a result that no model checks is unknown until it is ignored', async () => {
  const records = sequence(call('append', 1, 7), call('read', [7]));
  expect(await followChoices(records)).toEqual(['unknown']);
  expect(await followChoices(records, { results: 'append=length' })).toEqual(['unknown']);
  expect(await followChoices(records, { results: 'append=ignored' })).toEqual(['valid']);
  await expect(checkRecords(records, { results: 'append=existed' })).rejects.toThrow(
    'expected --results as append=new or',
  );
});
