import { expect, it } from 'vitest';
import { summarizeLog } from './log-summary.ts';

const repeat = (line: string, times: number): string[] => Array<string>(times).fill(line);
const frames = repeat('\tat Store.open(ErrorHandler.java:12)', 60);

it.each([
  ['an error before its stack trace', [...repeat('loading', 40), 'FATAL no license', ...frames]],
  ['a cause after another error', ['ERROR cannot start', ...frames, 'FATAL no license', ...frames]],
  ['the beginning if no line is an error', ['no license', ...repeat('usage: kv [flags]', 90)]],
])('shows %s', (_, lines) => {
  const summary = summarizeLog(lines.join('\n')).split('\n');
  expect(summary.filter((line) => line.endsWith('no license'))).toHaveLength(1);
  expect(summary.length).toBeLessThanOrEqual(20);
  expect(summary.at(-1)).toBe(lines.at(-1));
});
