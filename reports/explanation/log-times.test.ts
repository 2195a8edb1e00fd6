import { expect, it } from 'vitest';
import { readLogTime } from './log-times.ts';

it.for([
  ['[2027-01-09T21:47:01.500] [ERROR] failed', 1.5e9],
  ['2027/01/10 03:17:02 in another time zone', 2e9],
  ['I0109 21:47:03.000 without a year', 3e9],
  [`{"ts":${Date.parse('2027-01-09T21:47:04Z')}}`, 4e9],
  ['  "detail": "Failing row contains (2023-07-06 08:29:21.282+00, f)."', null],
  ['  "createdAt": 1688632161282', null],
] as const)('the line %s has the time %s', ([line, expected]) => {
  expect(readLogTime(line, { originAt: '2027-01-09T21:47:00.000Z' }, 0)).toBe(expected);
});
