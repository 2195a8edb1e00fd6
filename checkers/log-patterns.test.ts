import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { type LogPatternsOptions, commonPatterns, logPatterns } from './log-patterns.ts';

const verdictOn = (lines: readonly string[], options: LogPatternsOptions = {}) =>
  logPatterns({ logs: () => [{ node: 'n1', file: 'stderr.log', lines }], ...options }).check(
    historyOf([]),
  ) as Verdict;

describe('the common patterns', () => {
  it.each([
    ['panic: runtime error: index out of range [3] with length 3', 'panic'],
    ["thread 'raft' panicked at src/log.rs:81:9:", 'panic'],
    ['PANIC:  could not locate a valid checkpoint record', 'panic'],
    ['{"level":"panic","msg":"tocommit(9) is out of range"}', 'panic'],
    ['WARNING: DATA RACE', 'data race'],
    ['[signal SIGSEGV: segmentation violation code=0x1]', 'memory error'],
    ['==7==ERROR: AddressSanitizer: heap-use-after-free', 'memory error'],
    ['java.lang.OutOfMemoryError: Java heap space', 'out of memory'],
    ['server: raft.c:212: Assertion `term >= 0` failed.', 'failed assertion'],
    ['invariant violated: commit index went back from 7 to 5', 'broken invariant'],
    ['wal: crc mismatch at offset 4096', 'corrupt data'],
    ['Exception in thread "main" java.io.IOException', 'uncaught error'],
  ])('find in %j a %s', (line, name) => {
    const verdict = verdictOn(['started', line]);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toBe(
      `node n1 logged a ${name} in line 2 of stderr.log: ${line} (${name}: 1)`,
    );
  });

  it.each([
    'error: connection refused',
    'leader changed, dropping 3 proposals',
    'checking invariants every 10 s',
    'panic button pressed',
    '==7==WARNING: AddressSanitizer failed to allocate 0x100000000000 bytes',
    'WARNING: ThreadSanitizer: memory layout is incompatible',
    'verified checksum of snapshot 7',
  ])('ignore %j', (line) => expect(verdictOn([line]).valid).toBe('valid'));
});

it('is unknown without logs, and for empty logs', () => {
  expect((logPatterns().check(historyOf([])) as Verdict).valid).toBe('unknown');
  expect(verdictOn([]).valid).toBe('unknown');
});

it('skips the lines that match `except`', () => {
  expect(verdictOn(['panic: injected'], { except: /injected/ }).valid).toBe('valid');
});

it('uses custom patterns if they are given', () => {
  const patterns = [{ name: 'split brain', expression: /two leaders/ }];
  expect(verdictOn(['panic: x'], { patterns }).valid).toBe('valid');
  expect(verdictOn(['two leaders in term 4'], { patterns }).valid).toBe('invalid');
});

it('reads the logs again for each check', () => {
  const checker = logPatterns({
    logs: () => [{ node: 'n1', lines: ['panic: gone', 'fine'].values() }],
  });
  const first = checker.check(historyOf([]));
  const second = checker.check(historyOf([]));
  expect(first).toEqual(second);
  expect(first).toMatchObject({ valid: 'invalid', details: { lines: 2 } });
});

it('agrees with testing each line against each pattern', async () => {
  const word = fc.constantFrom(
    'panic: ',
    'ok ',
    'SIGSEGV ',
    'AssertionError ',
    'invariant x fails ',
  );
  await fc.assert(
    fc.property(fc.array(fc.array(word, { maxLength: 4 })), (all) => {
      const lines = all.map((words) => words.join(''));
      const matches = lines.map((line) =>
        commonPatterns.find((each) => each.expression.test(line)),
      );
      const { details } = verdictOn(lines);
      for (const { name } of commonPatterns) {
        const count = matches.filter((match) => match?.name === name).length;
        expect(details?.[name]).toMatchObject({ count });
      }
    }),
  );
});

it.each(['match of /LOST Entry/', 'OOM'])('the name %j of a pattern stays as it is', (name) => {
  const { summary } = verdictOn(['x'], { patterns: [{ name, expression: /x/ }] });
  expect(summary).toContain(`(${name}: 1)`);
});
