import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Link } from '../core/cluster/cluster.ts';
import { type FaultContext, intensities } from '../core/faults/nemesis.ts';
import { nodeIds } from '../core/cluster/node-id.ts';
import { rngOf } from '../core/math/rng.ts';
import { nemeses } from './index.ts';

const context = (count: number, more: Partial<FaultContext> = {}, seed = 1): FaultContext => ({
  nodes: nodeIds(count),
  leader: 'n1',
  afflicted: new Set(),
  maxAfflicted: Math.floor((count - 1) / 2),
  rng: rngOf(seed),
  ...more,
});

const shapes = Object.values(nemeses).flatMap((nemesis) =>
  nemesis.variants.map((variant) => ({ name: `${nemesis.name}:${variant}`, nemesis, variant })),
);

describe.each(shapes)('$name', ({ nemesis, variant }) => {
  it('chooses the same targets for the same seed', () => {
    expect(nemesis.choose(variant, context(5))).toEqual(nemesis.choose(variant, context(5)));
  });

  it.each([3, 4, 5, 7])('finds a target in a healthy cluster of %d nodes', (count) => {
    const fault = nemesis.choose(variant, context(count));
    expect(fault).not.toBeNull();
    if (nemesis.name === 'partition') expect(fault?.data.cut).not.toEqual([]);
  });

  // These variants target a majority or all nodes, so they always run alone.
  const sparesQuorum =
    !/^(?!partition:majority)(partition|power|kill|pause|stop|delete-pod|evict):(all|majority)$/.test(
      `${nemesis.name}:${variant}`,
    );

  it.runIf(sparesQuorum)('always leaves a quorum unaffected', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.integer({ min: 3, max: 9 }), fc.nat(4), (seed, count, held) => {
        const faulted = new Set(rngOf(seed).shuffle(nodeIds(count)).slice(0, held));
        const given = context(count, { afflicted: faulted }, seed);
        const fault = nemesis.choose(variant, given);
        if (fault === null) return;
        const all = new Set([...faulted, ...fault.targets]);
        if (fault.targets.length > 0) expect(all.size).toBeLessThanOrEqual(given.maxAfflicted);
        expect(fault).toMatchObject({ kind: nemesis.name, variant });
        expect(fault.summary).not.toBe('');
      }),
    );
  });
});

it.each(['kill', 'pause', 'stop'])(
  '%s targets a follower, or runs alone if it targets a majority',
  (kind) => {
    const chosen = (variant: string) =>
      nemeses[kind]?.choose(variant, context(3, { named: ['n1', 'n3'] }));
    expect(chosen('follower')?.targets).toEqual(['n3']);
    expect(chosen('majority')).toMatchObject({ targets: ['n1', 'n3'], alone: true });
  },
);

it('a higher intensity chooses larger amounts and smaller allowances', () => {
  const amounts = (kind: string, field: string) =>
    intensities.map(
      (intensity) => nemeses[kind]?.choose('one', context(5, { intensity }))?.data[field],
    );
  expect(amounts('wall-clock', 'aheadMs')).toEqual([1000, 3000, 10_000]);
  expect(amounts('starve', 'share')).toEqual([0.1, 0.03, 0.01]);
});

describe('membership', () => {
  const chosen = (variant: string, given: FaultContext) =>
    nemeses.membership?.choose(variant, given);

  it('removes only members, and records the original membership', () => {
    const members = ['n1', 'n2', 'n4'];
    const fault = chosen('leader', context(5, { members, leader: 'n4' }));
    expect(fault).toMatchObject({
      targets: ['n4'],
      data: { before: members, after: ['n1', 'n2'] },
    });
  });

  it('swaps members for spare nodes, so that the majority changes', () => {
    const fault = chosen('swap', context(5, { members: ['n1', 'n2', 'n3'] }));
    const after = fault?.data.after as readonly string[];
    expect(after).toEqual(expect.arrayContaining(['n4', 'n5']));
    expect(after).toHaveLength(3);
  });

  it('isolates the leader mid-change, never together with a removed member', () => {
    const sides = Array.from({ length: 40 }, (_, seed) => {
      const given = context(4, { members: ['n1', 'n2', 'n3'], leader: 'n2' }, seed);
      return JSON.stringify(chosen('halfway', given)?.data.side);
    });
    expect(new Set(sides)).toEqual(new Set(['["n2"]', '["n2","n4"]']));
  });

  it('churns through different configurations, none of them empty', () => {
    const steps = chosen('churn', context(5, { members: ['n1'] }))?.data.steps as string[][];
    expect(new Set(steps.map(({ length }) => length))).toEqual(new Set([1, 2]));
    expect(new Set(steps.flat()).size).toBeGreaterThan(2);
  });

  it('keeps at least one member', () => {
    expect(chosen('one', context(5, { members: ['n1'] }))).toBeNull();
  });
});

describe('transfer', () => {
  const successor = (variant: string, faulted: readonly string[]): unknown =>
    nemeses.transfer?.choose(variant, context(3, { afflicted: new Set(faulted) }))?.data.to;

  it('targets a healthy member or a faulted one', () => {
    expect(successor('healthy', ['n2'])).toBe('n3');
    expect(successor('afflicted', ['n2'])).toBe('n2');
  });
});

describe('partitions', () => {
  const cutBy = (variant: string, given: FaultContext): readonly Link[] =>
    (nemeses.partition?.choose(variant, given)?.data.cut ?? []) as unknown as readonly Link[];
  const sees = (cut: readonly Link[], count: number, node: string): string[] =>
    nodeIds(count).filter(
      (other) => !cut.some(({ from, to }) => from === other && to === node) || other === node,
    );

  it('isolate-leader isolates the leader in both directions', () => {
    const cut = cutBy('isolate-leader', context(5, { leader: 'n4' }));
    expect(cut).toHaveLength(8);
    expect(sees(cut, 5, 'n4')).toEqual(['n4']);
  });

  it.each([4, 5, 6, 7, 9])(
    'in a ring of %d every node reaches a majority but not all nodes',
    (count) => {
      const cut = cutBy('ring', context(count));
      for (const node of nodeIds(count)) {
        const seen = sees(cut, count, node).length;
        expect(seen).toBeGreaterThan(count / 2);
        expect(seen).toBeLessThan(count);
      }
    },
  );

  it.each([3, 5, 7])('a bridge over %d nodes leaves one node that reaches all others', (count) => {
    const cut = cutBy('bridge', context(count));
    const all = nodeIds(count).filter((node) => sees(cut, count, node).length === count);
    expect(all).toHaveLength(1);
  });

  it('random cuts leave the links within a majority alone', async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const targets = nemeses.partition?.choose('random', context(5, {}, seed))?.targets ?? [];
        const cut = cutBy('random', context(5, {}, seed));
        return cut.every(({ from, to }) => targets.includes(from) || targets.includes(to));
      }),
    );
  });

  it('one-way cuts one direction only', () => {
    const cut = cutBy('one-way', context(5));
    for (const { from, to } of cut) {
      expect(cut.some((other) => other.from === to && other.to === from)).toBe(false);
    }
  });

  it('a majority split puts faulted nodes in the minority', () => {
    const cut = cutBy('majority', context(5, { afflicted: new Set(['n2', 'n5']) }));
    expect(sees(cut, 5, 'n2')).toEqual(['n2', 'n5']);
  });
});

it('flaky impairs at least one link', () => {
  for (let seed = 1; seed <= 50; seed++)
    expect(nemeses.flaky?.choose('loss', context(2, {}, seed))).toHaveProperty('data.links.0');
});
