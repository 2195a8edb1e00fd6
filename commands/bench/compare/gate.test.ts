import { describe, expect, it } from 'vitest';
import { compareSides } from './compare-sides.ts';
import { evaluateGate, parseGates } from './gate.ts';
import type { Side } from './sides.ts';

/** Evaluates `p99>+10%` for cells in which the baseline always takes 10 ms. */
function evaluate(cells: Record<string, number[]>, metric = 'p99', isGeneratorLimited = false) {
  const side = (label: string, pick: (values: number[]) => number[]): Side => ({
    label,
    paths: [],
    startedAt: '',
    command: '',
    valid: 'valid',
    cells: Object.entries(cells).map(([name, values]) => ({
      name,
      label: name,
      key: name,
      rounds: { [metric]: pick(values) },
      caveats: [],
      isGeneratorLimited,
    })),
  });
  const analyzed = compareSides(
    [side('old', (values) => values.map(() => 10)), side('new', (values) => values)],
    {
      basis: { paired: true, betweenSessions: () => 0, description: '' },
      metrics: [metric],
      primary: [metric],
      alpha: 0.05,
      marginPercent: 5,
    },
  );
  return evaluateGate(parseGates('p99>+10%')[0]!, analyzed);
}

describe('a gate', () => {
  it('is parsed into a metric and a limit', () => {
    expect(parseGates('throughput<-5%, p99>+10%,read.p99>12.5%,errors>0.5%,elections>2')).toEqual([
      { text: 'throughput<-5%', figure: 'throughput', limit: -5 },
      { text: 'p99>+10%', figure: 'p99', limit: 10 },
      { text: 'read.p99>12.5%', figure: 'read.p99', limit: 12.5 },
      { text: 'errors>0.5%', figure: 'errors', limit: 0.5 },
      { text: 'elections>2', figure: 'elections', limit: 2 },
    ]);
  });

  it.each([
    ['p99', 'expected gates like "throughput<-5%" or "p99>+10%", got "p99"'],
    ['p99>+10%,', 'between commas'],
    ['p98>+10%', 'got "p98"'],
    ['read.throughput<-5%', 'got "read.throughput"'],
    ['throughput>+5%', 'expected "throughput<-5%" or the like, because higher is better'],
    ['p99<-10%', 'expected "p99>+10%" or the like, because lower is better'],
    ['throughput<5%', 'to be a regression, as in "throughput<-5%"'],
    ['p99>+10', 'in percent of the baseline, as in "p99>+10%"'],
    ['elections>10%', 'as a plain difference'],
    ['toString>1%', 'got "toString"'],
    ['throughput<-500%', 'less than 100 % for throughput'],
    ['errors>+100%', 'less than 100 % for errors'],
    ['p99>50ms', 'expected gates like'],
    ['p99<50%', 'lower is better'],
  ])('%s is rejected', (text, why) => {
    expect(() => parseGates(text)).toThrow(why);
  });

  it.each([
    ['missed', false, 'beyond the limit and significant', [11.9, 12, 12.1]],
    ['not shown', true, 'beyond the limit, but not significant', [9, 12, 16]],
    ['met', true, 'small, but the interval reaches beyond the limit', [9, 10, 11]],
    ['met', false, 'worse, but within the limit', [10.55, 10.6, 10.65]],
    ['nothing to judge', true, 'based on two rounds', [20, 20]],
  ] as const)(
    'is %s (inconclusive: %s) if the change is %s',
    (outcome, isInconclusive, _, values) => {
      expect(evaluate({ c64: [...values] })).toMatchObject({ outcome, isInconclusive });
    },
  );

  it('is not met by a limited cell without a CPU time, but can be missed', () => {
    expect(evaluate({ c64: [10, 10, 10] }, 'p99', true)).toMatchObject({
      isInconclusive: true,
      isGeneratorLimited: true,
      roundsNeeded: null,
    });
    expect(evaluate({ c64: [12, 12, 12] }, 'p99', true).outcome).toBe('missed');
  });

  it('has no data if its metric was not measured', () => {
    expect(evaluate({ c64: [12, 12, 12] }, 'p50').outcome).toBe('nothing to judge');
  });

  it('proposes a number of rounds that settles it', () => {
    const { roundsNeeded } = evaluate({ c64: [9, 10, 11] });
    expect(roundsNeeded).toBe(11);
    expect(evaluate({ c64: [9, 10, 11, 9, 10, 11, 9, 10, 11] }).isInconclusive).toBe(false);
  });

  it('fails on its worst cell and names it', () => {
    const { outcome, reasons } = evaluate({ c1: [10, 10, 10], c64: [12, 12, 12] });
    expect(outcome).toBe('missed');
    expect(reasons).toEqual(['p99, c64: 10 ms → 12 ms, +20 % (+19 … +21 %)']);
  });
});
