import { expect, it } from 'vitest';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { rwRegister } from './rw-register.ts';
import { briefTransactions } from './testing/brief-transactions.ts';

const check = (text: string, consistency = 'read-uncommitted', assume: string[] = []): Verdict =>
  rwRegister({ consistency, assume }).check(briefTransactions(text)) as Verdict;

it('two transactions that each replace a value of the other are G0', () => {
  const verdict = check('wx1 ry2 wy3 \n wy2 rx1 wx4');
  expect(verdict).toMatchObject({ valid: 'invalid', details: { anomalies: { G0: 1 } } });
  expect(verdict.details?.cycles).toContainEqual(
    expect.objectContaining({
      anomaly: 'G0',
      dependencies: [
        { kind: 'ww', why: expect.stringContaining('read 1 and wrote 4') as string },
        { kind: 'ww', why: expect.stringContaining('read 2 and wrote 3') as string },
      ],
    }),
  );
});

it('a cycle with a read that is not followed by a write is not G0', () => {
  expect(check('wx1 ry2 \n wy2 rx1 wx4').valid).toBe('valid');
});

it('replacing a value that a later transaction of the process writes is G0-process', () => {
  const text = 'rx2 wx1 | wx2';
  expect(check(text).valid).toBe('valid');
  expect(check(text, 'strong-session-read-uncommitted').summary).toContain('G0-process: 1');
});

it('later reads of mixed values are G0 if reads cannot be stale, and the verdict names that assumption', () => {
  const text = 'wx1 wy1 | - \n wx2 wy2 | - \n - | rx1 ry2';
  expect(check(text)).toMatchObject({
    valid: 'valid',
    summary: expect.stringContaining('with --assume linearizable-keys') as string,
  });
  expect(check(text, 'read-uncommitted', ['linearizable-keys'])).toMatchObject({
    valid: 'invalid',
    details: { anomalies: { G0: 1 } },
  });
});
