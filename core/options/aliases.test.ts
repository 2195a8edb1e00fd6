import { expect, it } from 'vitest';
import * as dtest from '../../index.ts';
import { fieldAliases, resolveAliases } from './aliases.ts';

it('former field names resolve to the current ones', () => {
  expect(resolveAliases({ name: 'kv', folder: 'app', at: ['h:1'] }, fieldAliases.system)).toEqual({
    name: 'kv',
    cwd: 'app',
    addresses: ['h:1'],
  });
  const nemesis = dtest.defineNemesis({ name: 'drain', strikes: 'leader', inject: () => true });
  expect(nemesis.variants).toEqual(['leader']);
});

it('a field that is set under both names is rejected', () => {
  expect(() => resolveAliases({ cwd: 'a', folder: 'b' }, fieldAliases.system)).toThrow('got both');
});

it('former exports are the current ones', () => {
  expect([dtest.tryOut, dtest.shareOut, dtest.NotDone]).toEqual([
    dtest.trySystem,
    dtest.forEachConcurrent,
    dtest.DefiniteFailure,
  ]);
});
