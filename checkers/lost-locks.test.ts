import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { lock } from './lock.ts';

const leaseMs = 1000;

/** The requesting process, the time in seconds, and the outcome. */
type Attempt = readonly [number, number, 'ok' | 'held' | 'unsent' | 'info'];

function attempts(...lines: readonly Attempt[]) {
  const events = lines.flatMap(([process, second, outcome], at): OpEvent[] => {
    const timeNs = second * 1e9;
    const own = { process, op: 'acquire', value: null };
    const isFail = outcome === 'held' || outcome === 'unsent';
    const phase = isFail ? 'fail' : outcome;
    const reason = outcome === 'held' ? 'mismatch' : 'unreachable';
    return [
      { ...own, index: 2 * at, timeNs, phase: 'invoke' },
      { ...own, index: 2 * at + 1, timeNs: timeNs + 1e6, phase, ...(isFail ? { reason } : {}) },
    ];
  });
  return lock({ lease: leaseMs }).check(historyOf(events)) as Verdict;
}

describe('a permanently lost lock', () => {
  it('is detected if a client is rejected for several leases while no client acquires the lock', () => {
    const verdict = attempts([0, 0, 'ok'], [1, 1, 'held'], [1, 3, 'held'], [1, 6, 'held']);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toContain(
      'no process acquired the lock again: process 1 found it held from',
    );
  });

  it.each<[string, Attempt[]]>([
    [
      'a client eventually acquires it',
      [
        [0, 0, 'ok'],
        [1, 1, 'held'],
        [1, 6, 'held'],
        [2, 7, 'ok'],
      ],
    ],
    [
      'a client may have acquired it',
      [
        [0, 0, 'ok'],
        [1, 1, 'held'],
        [1, 6, 'held'],
        [2, 7, 'info'],
      ],
    ],
    [
      'each client asks for a short while',
      [
        [0, 0, 'ok'],
        [1, 1, 'held'],
        [2, 3, 'held'],
        [3, 6, 'held'],
      ],
    ],
    [
      'the lock could not be reached',
      [
        [0, 0, 'ok'],
        [1, 1, 'unsent'],
        [1, 3, 'unsent'],
        [1, 6, 'unsent'],
      ],
    ],
  ])('is not reported if %s', (_name, lines) => {
    expect(attempts(...lines).valid).not.toBe('invalid');
  });
});
