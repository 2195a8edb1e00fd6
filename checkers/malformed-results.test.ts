import { describe, expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import { type CheckerOptions, checkers } from './index.ts';
import { brief } from './testing/brief.ts';

const run = (op: string, input: string, output = input): string =>
  `0 invoke ${op} ${input}\n0 ok ${op} ${output}`;
const read = (output: string): string => run('read', 'null', output);
const readInTransaction = (output: string): string =>
  run('txn', '[["r",1,null]]', `[["r",1,${output}]]`);
const transfer = run('transfer', '{"from":0,"to":1,"amount":1}');

// The results are a right one, a malformed one and a wrong one.
describe.each<[string, CheckerOptions, string, readonly string[]]>([
  ['bank', { total: 9 }, transfer, ['[4,5]', 'null', '[4,4]'].map(read)],
  ['bank', { total: 9 }, transfer, ['[4,5]', '"busy"', '[4,4]'].map(read)],
  ['set-full', {}, run('add', '3'), ['[3]', '3', '[]'].map(read)],
  ['counter-bounds', {}, run('add', '3'), ['3', '[3]', '0'].map(read)],
  [
    'list-append',
    {},
    run('txn', '[["append",1,3]]'),
    ['[3]', '{"n":3}', '[]'].map(readInTransaction),
  ],
  ['linearizable', { model: 'append-list' }, run('append', '3'), ['[3]', 'true', '[]'].map(read)],
  ['linearizable', { model: 'whole-set' }, run('add', '3'), ['[3]', '"3"', '[]'].map(read)],
])('for %s with %j, a malformed result', (name, options, update, [right, malformed, wrong]) => {
  const check = async (...reads: readonly (string | undefined)[]) =>
    await checkers[name]!.create(options).check(historyOf(brief([update, ...reads].join('\n'))));

  it('is a violation among well-formed ones', async () => {
    expect((await check(right)).valid).toBe('valid');
    expect(await check(right, malformed)).toMatchObject({
      valid: 'invalid',
      details: { malformed: { count: 1 } },
    });
  });

  it('hides no other violation', async () => {
    const { summary } = await check(right, right?.replace(' ok ', ' info '), wrong);
    expect((await check(right, malformed, wrong)).summary).toContain(summary);
  });

  it('gives no verdict if all results have its form', async () => {
    expect((await check(malformed, malformed)).valid).toBe('unknown');
  });
});

it('a missing balance is a violation even in the only read', async () => {
  const history = historyOf(brief(read('[4,null]')));
  expect((await checkers.bank!.create().check(history)).valid).toBe('invalid');
});

it('a read of a set may repeat an element under at-least-once delivery', async () => {
  const history = historyOf(brief(`${run('add', '3')}\n${read('[3,3]')}`));
  const { create } = checkers['set-full']!;
  expect((await create().check(history)).valid).toBe('invalid');
  expect((await create({ delivery: 'at-least-once' }).check(history)).valid).toBe('valid');
});
