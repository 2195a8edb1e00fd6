import { describe, expect, it } from 'vitest';
import type { Json, JsonObject } from '../../core/json.ts';
import { explain } from '../explanation/explain.ts';
import { cycleRun, longCycle, writeSkew } from '../testing/cycle-run.ts';
import { isCycle } from '../../commands/shared/readers/evidence-guards.ts';
import { drawCycle } from './ring.ts';

const written = JSON.parse(JSON.stringify(writeSkew)) as JsonObject;

describe('a cycle of transactions', () => {
  it('survives a round trip through JSON', () => {
    expect(isCycle(written)).toBe(true);
  });

  it.each<[string, Json]>([
    ['no list', { ...written, transactions: 3 }],
    ['no transactions', { ...written, transactions: [], dependencies: [] }],
    ['fewer dependencies than transactions', { ...written, dependencies: [] }],
    ['an unknown dependency kind', { ...written, dependencies: strange('xx') }],
    [
      'the name of something that every object has',
      { ...written, dependencies: strange('valueOf') },
    ],
    ['nothing at all', null],
  ])('is not drawn when there is %s', (_, value) => {
    expect(isCycle(value)).toBe(false);
  });

  it('is printed with the reason for every dependency', () => {
    const steps = explain(cycleRun([writeSkew]))?.steps.filter(({ kind }) => kind === 'operation');
    expect(steps?.map(({ text }) => text)).toEqual([
      expect.stringMatching(
        /^process 3: T1 \(read x \[1, 2\], append y 7\) on n2.*must precede T2 \(rw\): T1 read x as \[1, 2\], to which T2 appended 3$/u,
      ),
      expect.stringMatching(
        /^process 8: T2 .*indeterminate.*must precede T1 \(rw\): T2 read y as \[6\], to which T1 appended 7$/u,
      ),
    ]);
  });

  it.each([1, 2, 3, 5, 16])('of %i transactions is drawn with an arrow out of each', (length) => {
    const { markup = '' } = drawCycle(longCycle(length), 'id') ?? {};
    expect(markup.match(/<circle/g)).toHaveLength(length);
    expect(markup.match(/marker-end/g)).toHaveLength(length);
    expect(markup).not.toContain('NaN');
  });

  it('is not drawn if it is too long', () => {
    expect(drawCycle(longCycle(17), 'id')).toBeNull();
  });
});

function strange(kind: string): Json {
  return [
    { kind, why: 'because' },
    { kind: 'ww', why: 'because' },
  ];
}
