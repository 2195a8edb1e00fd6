import { expect, it } from 'vitest';
import { abbreviate } from './abbreviate.ts';

const banner = Array.from({ length: 30 }, (_, at) => `banner line ${at}`);
const frames = Array.from({ length: 30 }, (_, at) => `\tat Client.readValue(Client.java:${at})`);

it.each(['Reply: SUCCESS', 'FAIL: the key already exists', '> (nil)', 'Response: 7341'])(
  'keeps %j from the middle of a long output',
  (result) => {
    const short = abbreviate([...banner, result, ...banner, ...frames].join('\n'), 100);
    expect(short.split('\n')).toContain(result);
    expect(short).not.toContain('Client.java');
    expect(short.length).toBeLessThan(120);
  },
);

it('keeps both ends of a long line, and all of a short text', () => {
  expect(abbreviate('abcdefghij', 4)).toBe('ab … ij');
  expect(abbreviate('a\n\nb', 4)).toBe('a\n\nb');
});
