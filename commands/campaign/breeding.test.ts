import { describe, expect, it } from 'vitest';
import { chooseAncestors, selectParents } from './breeding.ts';
import { createPlanner } from './combinations.ts';

const seeds = Array.from({ length: 200 }, (_, at) => at + 1);

describe('coverage-guided seed selection', () => {
  it('chooses the seeds that reached rare coverage points as parents, regardless of completion order', () => {
    const scouts = seeds
      .slice(0, 10)
      .map((seed) => ({ seed, reached: seed % 4 === 0 ? ['common', 'rare'] : ['common'] }));
    const parents = [4, 8].map((seed) => ({ seed, after: 10, rare: ['rare'] }));
    expect(selectParents(scouts, [])).toEqual(parents);
    expect(selectParents(scouts.toReversed(), [])).toEqual(parents);
  });

  it('derives most choices of a child seed from its parent, and does not affect other seeds', async () => {
    const combination = {
      workload: 'register',
      words: '--swarm wide --nemesis all --time 1s'.split(' '),
    };
    const parents = [{ seed: 4, after: 10, rare: ['rare'] }];
    const [plain, bred] = [
      await createPlanner(combination),
      await createPlanner({ ...combination, parents }),
    ];
    const children = seeds.filter((seed) => chooseAncestors(seed, parents).length > 0);
    expect(Math.min(...children)).toBeGreaterThan(10);
    const { nemesisIntervalMs, rate, keys } = plain.planFor(4);
    const alike = children
      .map((seed) => bred.planFor(seed))
      .filter(
        (plan) =>
          plan.nemesisIntervalMs === nemesisIntervalMs && plan.rate === rate && plan.keys === keys,
      );
    expect(alike.length).toBeGreaterThan(children.length / 2);
    expect(alike.length).toBeLessThan(children.length);
    for (const seed of seeds.slice(0, 30).filter((each) => !children.includes(each))) {
      expect(bred.planFor(seed)).toEqual(plain.planFor(seed));
    }
  });
});
