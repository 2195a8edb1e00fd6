import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createPlainLines } from './progress-line.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('silent work shows signs of life at growing intervals, until it ends', () => {
  const lines: string[] = [];
  const status = createPlainLines((line) => lines.push(line));
  status.show({ text: 'building', stage: 'building' });
  vi.advanceTimersByTime(200_000);
  status[Symbol.dispose]();
  vi.advanceTimersByTime(200_000);
  const repeats = [5, 15, 35, 75, 135, 195].map((seconds) => `building · ${seconds} s so far`);
  expect(lines).toEqual(['building', ...repeats]);
});

it.for([
  { name: 'a counter', describe: (at: number) => ({ text: `${at} runs`, stage: 'running' }) },
  {
    name: 'alternating stages',
    describe: (at: number) => ({ text: `n${at % 2}`, stage: `n${at % 2}` }),
  },
])('ten minutes of $name print few lines, and a new stage is printed at once', ({ describe }) => {
  const lines: string[] = [];
  using status = createPlainLines((line) => lines.push(line));
  for (let second = 0; second < 600; second++) {
    status.show(describe(second));
    vi.advanceTimersByTime(1000);
  }
  status.show({ text: 'checking', stage: 'checking' });
  expect(lines.at(-1)).toBe('checking');
  expect(new Set(lines).size).toBe(lines.length);
  expect(lines.length).toBeGreaterThan(10);
  expect(lines.length).toBeLessThan(20);
});

it('a long wait for the first progress shows a sign of life', () => {
  const lines: string[] = [];
  using status = createPlainLines((line) => lines.push(line), 'waiting');
  vi.advanceTimersByTime(6000);
  status.show({ text: '1 run', stage: 'running' });
  expect(lines).toEqual(['waiting · 5 s so far', '1 run']);
});
