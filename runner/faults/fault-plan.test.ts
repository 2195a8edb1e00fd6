import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type CompleteNemesis, completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { rngOf } from '../../core/math/rng.ts';
import { planFaults } from './fault-plan.ts';

const nemesis = (
  name: string,
  variants: readonly string[],
): { nemesis: CompleteNemesis; variants: readonly string[] } => ({
  nemesis: completeNemesis({
    name,
    summary: name,
    variants,
    unsupportedReason: () => null,
    choose: () => null,
    inject: () => Promise.resolve({}),
    heal: () => Promise.resolve({}),
  }),
  variants,
});

const kinds = [
  nemesis('partition', ['isolate-one', 'isolate-leader', 'ring']),
  nemesis('kill', ['one', 'leader']),
  nemesis('pause', ['one']),
];

describe('a fault plan', () => {
  it('is the same for the same seed, and another for another', () => {
    const plan = (seed: number) =>
      planFaults({ kinds, timeMs: 60_000, intervalMs: 5000, rng: rngOf(seed) });
    expect(plan(42)).toEqual(plan(42));
    expect(plan(42)).not.toEqual(plan(43));
  });

  it('includes each kind, and leaves the beginning and the end without faults', async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const timeMs = 30_000;
        const intervalMs = 5000;
        const faults = planFaults({ kinds, timeMs, intervalMs, rng: rngOf(seed) });
        expect(new Set(faults.map(({ kind }) => kind)).size).toBe(3);
        for (const { atMs, durationMs } of faults) {
          expect(atMs).toBeGreaterThanOrEqual(1000);
          expect(durationMs).toBeGreaterThan(0);
          expect(atMs + durationMs).toBeLessThanOrEqual(timeMs - intervalMs / 4 + 1);
        }
      }),
    );
  });

  it("lets most of an operator's actions meet another fault, unless the nodes are real", () => {
    const action = nemesis('compact', ['cluster']);
    const options = {
      kinds: [kinds[0]!, action],
      actions: [action.nemesis],
      timeMs: 100_000,
      intervalMs: 1000,
    };
    const countMeetings = (isReal: boolean) => {
      const faults = planFaults({ ...options, isReal, rng: rngOf(1) });
      const { compact = [], partition = [] } = Object.groupBy(faults, ({ kind }) => kind);
      return compact.filter(({ atMs }) =>
        partition.some((cut) => cut.atMs < atMs && atMs < cut.atMs + cut.durationMs),
      ).length;
    };
    expect(countMeetings(false)).toBeGreaterThan(35);
    expect(countMeetings(true)).toBeLessThan(15);
  });

  it('targets the leader first if requested, and chooses the rest at random', async () => {
    const aimed = kinds.map(({ nemesis: { name }, variants }) => ({
      nemesis: completeNemesis({
        ...nemesis(name, variants).nemesis,
        selection: { leaderVariant: variants[1] ?? 'none of these' },
      }),
      variants,
    }));
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const plan = (leaderFirst: boolean) =>
          planFaults({
            kinds: aimed,
            timeMs: 60_000,
            intervalMs: 5000,
            leaderFirst,
            rng: rngOf(seed),
          });
        const firstOf = (kind: string) => plan(true).find((fault) => fault.kind === kind)?.variant;
        expect(['partition', 'kill', 'pause'].map(firstOf)).toEqual([
          'isolate-leader',
          'leader',
          'one',
        ]);
        const times = (leaderFirst: boolean) => plan(leaderFirst).map(({ atMs }) => atMs);
        expect(times(true)).toEqual(times(false));
      }),
    );
  });

  it('is empty without kinds of faults', () => {
    expect(planFaults({ kinds: [], timeMs: 1000, intervalMs: 100, rng: rngOf(1) })).toEqual([]);
  });
});
