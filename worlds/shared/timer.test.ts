import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startTimer } from './timer.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const dayMs = 24 * 60 * 60 * 1000;

it.each([-1, 0, 5, 24 * dayMs, 25 * dayMs, 100 * dayMs])('waits at least %d ms', (delayMs) => {
  const act = vi.fn();
  startTimer(delayMs, act);
  vi.advanceTimersByTime(Math.max(0, delayMs - 1));
  expect(act).toHaveBeenCalledTimes(delayMs <= 0 ? 1 : 0);
  vi.advanceTimersByTime(1);
  expect(act).toHaveBeenCalledTimes(1);
});

it.each([1, 30])('can be canceled after %d days', (days) => {
  const act = vi.fn();
  const cancel = startTimer(100 * dayMs, act);
  vi.advanceTimersByTime(days * dayMs);
  cancel();
  vi.advanceTimersByTime(100 * dayMs);
  expect(act).not.toHaveBeenCalled();
});
