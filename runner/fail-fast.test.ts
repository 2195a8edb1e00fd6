import { describe, expect, it } from 'vitest';
import type { Checker } from '../core/checker.ts';
import type { OpEvent } from '../core/event.ts';
import type { Verdict } from '../core/verdict.ts';
import { startLiveCheck } from './fail-fast.ts';

const invalid: Verdict = { checker: 'no-seven', valid: 'invalid', summary: 'there was a 7' };

/** Rejects the value 7, and counts the events that it received. */
function noSeven(): Checker & { readonly seen: () => number } {
  let seen = 0;
  return {
    name: 'no-seven',
    summary: 'nobody says 7',
    seen: () => seen,
    check: () => ({ ...invalid, valid: 'unknown' }),
    stream: () => ({
      next: (event) => {
        seen++;
        return event.value === 7 ? invalid : null;
      },
      end: () => ({ ...invalid, valid: 'valid' }),
    }),
  };
}

function event(value: number): OpEvent {
  return { index: value, timeNs: value, process: 0, phase: 'invoke', op: 'write', value };
}

describe('a live check', () => {
  it('reports the first violation, and then stops checking', () => {
    const checker = noSeven();
    const results = [5, 6, 7, 8, 7].map(event).map(startLiveCheck(checker));
    expect(results).toEqual([false, false, true, true, true]);
    expect(checker.seen()).toBe(3);
  });

  it('is rejected for a checker that needs the whole history', () => {
    const whole: Checker = { name: 'no-seven', summary: 'nobody says 7', check: () => invalid };
    expect(() => startLiveCheck(whole)).toThrow(
      'the checker "no-seven" needs the whole history; leave out --fail-fast',
    );
  });
});
