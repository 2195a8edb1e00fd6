import { describe, expect, it } from 'vitest';
import { type RunFlags, runOptions } from '../options.ts';
import { shrinkOptions } from '../../commands/shrink/options.ts';
import { validateOptions } from './accept.ts';

const percentageOptions = { margin: { kind: 'percentage', description: '' } } as const;

describe('library options', () => {
  it.each<[RunFlags, object]>([
    [{ threshold: 'p99<1s' }, { threshold: ['p99<1s'] }],
    [{ set: { electionMs: 300, reads: 'lease' } }, { set: ['electionMs=300', 'reads=lease'] }],
    [
      { invariants: false, swarm: true },
      { invariants: 'off', swarm: 'on' },
    ],
    [{ readRatio: '90%' }, { readRatio: 0.9 }],
    [{ init: 0 }, { init: '0' }],
    [{ init: '"a"' }, { init: '"a"' }],
  ])('accept %j', (given, expected) => {
    expect(validateOptions(runOptions, given)).toMatchObject(expected);
  });

  it('accept a number of runs as the budget', () => {
    expect(validateOptions(shrinkOptions, { budget: 40 }).budget).toBe('40');
  });

  it.each([10, '10', '10%', ' 10 % '])('accept %j as a percentage', (margin) => {
    expect(validateOptions(percentageOptions, { margin }).margin).toBe(10);
  });

  it.each(['', '%', '0', '101%', '10%%', 'ten', null])('reject %j as a percentage', (margin) => {
    expect(() => validateOptions(percentageOptions, { margin })).toThrow('such as 5 or 5%');
  });

  it('reject a duration without a unit, and suggest one', () => {
    expect(() => validateOptions(runOptions, { time: 30 })).toThrow("such as '30s' or '30ms'");
  });
});
