import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import { findIdlePeriods } from './find-idle-periods.ts';
import { type IdlePeriod, toAxisPosition, timeAt } from './idle-periods.ts';
import { observe } from './observations.ts';
import { timeTicks } from './time-ticks.ts';

/** Operations of one process, each with a start and end in seconds. */
function seenOf(spans: readonly (readonly [number, number])[]) {
  const events = spans.flatMap(([fromS, toS], at) => [
    { index: 2 * at, timeNs: fromS * 1e9, process: 0, phase: 'invoke' as const },
    { index: 2 * at + 1, timeNs: toS * 1e9, process: 0, phase: 'ok' as const },
  ]);
  return observe(historyOf(events.map((each) => ({ ...each, op: 'read', value: null }))));
}

/** `count` operations of 10 ms, a tenth of a second apart. */
function crowd(fromS: number, count = 30): [number, number][] {
  return Array.from({ length: count }, (_, at) => [fromS + at / 10, fromS + at / 10 + 0.01]);
}

const idlePeriods = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 100, max: 10_000 })), {
    maxLength: 5,
  })
  .map((pairs): IdlePeriod[] => {
    let atS = 0;
    return pairs.map(([busyS, quietS]) => {
      const fromS = atS + busyS;
      atS = fromS + quietS;
      return { fromS, toS: atS, drawnS: 2 };
    });
  });

describe('idle periods', () => {
  it('are found before a late operation and between phases far apart', () => {
    const seen = seenOf([...crowd(0), ...crowd(3600), [3800, 3801]]);
    const found = findIdlePeriods(seen, [], 3801).map(({ fromS, toS }) =>
      [fromS, toS].map(Math.round),
    );
    expect(found).toEqual([
      [3, 3600],
      [3603, 3800],
    ]);
  });

  it.each([
    ['a steady load', crowd(0), []],
    ['a few operations', crowd(0, 3), []],
    ['a wait that a fault fills', [...crowd(0), [100, 101]] as const, [{ beginS: 3, endS: 99 }]],
    ['a wait that is less than half of all', [...crowd(0, 100), [15, 16]] as const, []],
  ])('are not found in %s', (_, spans, faults) => {
    expect(findIdlePeriods(seenOf(spans), faults, spans.at(-1)![1])).toEqual([]);
  });

  it('change only the spacing of the time axis', async () => {
    await fc.assert(
      fc.property(
        idlePeriods,
        fc.array(fc.double({ min: 0, max: 6e4, noNaN: true })),
        (all, times) => {
          const sorted = times.toSorted((one, other) => one - other);
          const places = sorted.map((timeS) => toAxisPosition(timeS, all));
          expect(places).toEqual(places.toSorted((one, other) => one - other));
          places.forEach((place, at) => expect(timeAt(place, all)).toBeCloseTo(sorted[at]!, 6));
        },
      ),
    );
  });

  it('leave a tick in every active period, without crowding the ticks', async () => {
    await fc.assert(
      fc.property(idlePeriods, (all) => {
        const max = toAxisPosition((all.at(-1)?.toS ?? 0) + 30, all);
        const ticks = timeTicks({ min: 0, max }, all).map(({ value }) => value);
        expect(ticks.length).toBeGreaterThan(0);
        for (const place of ticks) {
          const timeS = timeAt(place, all);
          expect(all.some(({ fromS, toS }) => timeS > fromS + 1e-6 && timeS < toS - 1e-6)).toBe(
            false,
          );
        }
        ticks.slice(1).forEach((place, at) => {
          expect(place - ticks[at]!).toBeGreaterThan(max * 0.0799);
        });
      }),
    );
  });
});
