import { expect, it } from 'vitest';
import type { TryCheck } from '../../commands/try/try-check.ts';
import type { TryResult } from '../../commands/try/try-system.ts';
import { formatTryResult } from './format.ts';

const links: TryCheck = {
  did: 'cut all links',
  came: 'nothing was held back',
  expected: 'something',
  result: 'unclear',
};

const given = './kv.ts --set a=b';
const output = { program: 'npx dtest', given, givenToExplore: given, verbose: false, color: false };

function lastLine(change: Partial<TryResult>): string | undefined {
  const common = { valid: 'unknown', system: 'kv', world: 'local', nodes: 3, logs: {} } as const;
  const tried = { ...common, findings: [links], workloads: ['register'], ...change };
  return formatTryResult(tried, output).split('\n').at(-1)?.replace(/ +#.*/u, '');
}

it('suggests the next command, with faults that the system supports', () => {
  const run = 'next       npx dtest run register --system ./kv.ts --set a=b';
  expect(lastLine({})).toBe(run);
  expect(lastLine({ findings: [{ ...links, nemesis: 'kill' }] })).toBe(`${run} --nemesis kill`);
  const wrong: TryCheck = { ...links, result: 'wrong', nemesis: 'kill' };
  const again = 'next       npx dtest try ./kv.ts --set a=b';
  expect(lastLine({ valid: 'invalid', findings: [wrong] })).toBe(again);
});
