import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createPlainLines } from './progress-line.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('silent work shows a sign of life every 30 seconds, until it ends', () => {
  const lines: string[] = [];
  const status = createPlainLines((line) => lines.push(line), 'building');
  vi.advanceTimersByTime(100_000);
  status[Symbol.dispose]();
  vi.advanceTimersByTime(200_000);
  expect(lines).toEqual(['building', 'building · 60 s so far', 'building · 90 s so far']);
});

it('progress is printed only after 30 seconds without any line, however often it changes', () => {
  const lines: string[] = [];
  using status = createPlainLines((line) => lines.push(line));
  for (let second = 0; second < 100; second++) {
    status.show(`second ${second}`);
    if (second === 50) status.note('a note');
    vi.advanceTimersByTime(1000);
  }
  expect(lines).toEqual(['second 29', 'a note', 'second 79']);
});
