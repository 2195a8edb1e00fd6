import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkExcerpts } from './analyze.ts';
import { LogExcerpt } from './excerpt.ts';
import { findUncaughtExceptions } from './uncaught-exceptions.ts';
import { createTraits } from '../../core/system/defaults.ts';

const plan = { world: 'local' as const, settings: {}, logViolations: ['ledger is off'] };
const maxLength = 5000;

function reduce(log: string, chunkLength = 1000) {
  const excerpt = new LogExcerpt({ plan, system: { traits: createTraits() } }, maxLength);
  for (let at = 0; at < log.length; at += chunkLength) excerpt.add(log.slice(at, at + chunkLength));
  return { text: excerpt.finish(), hasOverflowed: excerpt.hasOverflowed };
}

const noise = (lines: number): string => 'served a request\n'.repeat(lines);
const reports = [
  'the ledger is off by 3\n',
  'WARNING: DATA RACE\n',
  'Exception in thread "main" java.lang.Error\n',
  'panic: no leader\n\ngoroutine 1 [running]:\nmain.main()\n',
  `  ^\n\nTypeError: no id\n${'    at step\n'.repeat(60)}\nNode.js v24.0.0\n`,
  `Traceback (most recent call last):\n  File "a.py", line 1, in <module>\n${'  step\n'.repeat(60)}KeyError\n`,
];

it('a short log is unchanged, however it is chunked', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', '\n') });
  await fc.assert(fc.property(text, fc.nat(5), (log, size) => reduce(log, size + 1).text === log));
});

it('an excerpt has the findings and the tail of the whole log', async () => {
  const analyze = (log: string) => ({
    exceptions: findUncaughtExceptions(log).map((each) => ({ ...each, at: null, span: null })),
    matches: log.match(/ledger is off|DATA RACE/g),
    tail: log.slice(100 - maxLength),
  });
  const parts = fc.array(fc.tuple(fc.constantFrom(...reports), fc.nat(1200)), { maxLength: 5 });
  await fc.assert(
    fc.property(parts, fc.integer({ min: 20, max: 20_000 }), (all, chunkLength) => {
      const log = all.map(([report, lines]) => report + noise(lines)).join('');
      const { text } = reduce(log, chunkLength);
      expect(analyze(text)).toEqual(analyze(log));
      expect(text.length).toBeLessThan(25_000);
    }),
    { numRuns: 40 },
  );
});

it('many handled errors do not crowd out a fatal one', () => {
  const handled = 'AssertionError, retrying\n'.repeat(3000);
  const { text, hasOverflowed } = reduce(`${handled}Assertion 'x' failed\n${handled}`);
  expect(text).toContain("Assertion 'x' failed");
  expect(text.length).toBeLessThan(30_000);
  expect(hasOverflowed).toBe(false);
});

it('dropping a crash is reported', () => {
  expect(reduce('terminate called here\n'.repeat(2000)).hasOverflowed).toBe(true);
});

it.each([5000, 16_380, 90_000])('a match at column %i of an endless line is kept', (column) => {
  const { text } = reduce(`${'x'.repeat(column)}ledger is off${'x'.repeat(200_000)}${noise(2000)}`);
  expect(text).toContain('ledger is off');
  expect(text.length).toBeLessThan(50_000);
});

it('a line that matches a declared pattern only before it is masked is still a violation', async () => {
  const declarations = {
    plan: { ...plan, logViolations: ['session=\\w+ expired'] },
    system: { traits: createTraits() },
  };
  const excerpt = new LogExcerpt(declarations);
  excerpt.add('session=k3Xp9 opened\nsession=k3Xp9 expired\n');
  const text = excerpt.finish();
  expect(text).not.toContain('k3Xp9');
  const options = { ...declarations, nemeses: new Map(), windows: [] };
  const { verdicts } = await checkExcerpts(new Map([['n1', text]]), options);
  expect(verdicts[0]?.valid).toBe('invalid');
  expect(verdicts[0]?.summary).toContain('line 2');
});
