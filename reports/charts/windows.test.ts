import { expect, it } from 'vitest';
import { roundTime } from './definition.ts';
import { divideIntoWindows, formatWindowWidth } from './windows.ts';

it('divides a history that is shorter than a millisecond into distinct windows', () => {
  const windows = divideIntoWindows(0.0003);
  const times = Array.from({ length: windows.count }, (_, at) => roundTime(windows.middleS(at)));
  expect([formatWindowWidth(windows.widthS), new Set(times).size]).toEqual(['5 µs', 60]);
});
