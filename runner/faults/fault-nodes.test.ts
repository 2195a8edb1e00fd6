import { expect, it } from 'vitest';
import { nodeIds } from '../../core/cluster/node-id.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import { rngOf } from '../../core/math/rng.ts';
import { nemeses } from '../../nemesis/index.ts';
import { moveFault } from './fault-nodes.ts';

const kill = nemeses.kill!;

const nodes = nodeIds(5);
const stay = (node: string): string => node;
const killed = {
  kind: 'kill',
  variant: 'minority',
  targets: ['n1', 'n2'],
  summary: 'n1 (leader), n2 killed',
  data: {},
};

it.each([
  ['n1', 'n1 (leader), n2 killed'],
  ['n2', 'n1, n2 (leader) killed'],
  ['n3', 'n1, n2 killed'],
])('a recorded fault labels the current leader, %s', (leader, summary) => {
  expect(moveFault(killed, kill, stay, { nodes, leaders: [leader] })).toEqual({
    ...killed,
    summary,
  });
});

it('the nodes in the parameters of a fault move with its targets', () => {
  const data = { cut: [{ from: 'n1', to: 'n2' }], file: 'n1.log' };
  expect(
    moveFault({ ...killed, data }, kill, (node) => `${node}0`, { nodes, leaders: [] }),
  ).toMatchObject({
    targets: ['n10', 'n20'],
    summary: 'n10, n20 killed',
    data: { cut: [{ from: 'n10', to: 'n20' }], file: 'n1.log' },
  });
});

it('a fault that cannot describe itself keeps its summary only while it stays on its nodes', () => {
  const view = { nodes, leaders: [] };
  expect(moveFault(killed, {} as CompleteNemesis, stay, view).summary).toBe(killed.summary);
  expect(moveFault(killed, {} as CompleteNemesis, (node) => `${node}0`, view).summary).toBe(
    'kill:minority of n10, n20',
  );
});

// Longer names keep the order of the nodes, so that the same seed makes the same choices.
it.each(Object.values(nemeses))(
  'a moved $name is the fault that its seed chooses on the new nodes',
  (nemesis) => {
    const move = (node: string): string => `${node}0`;
    const choose = (variant: string, seed: number, name: typeof move) =>
      nemesis.choose(variant, {
        nodes: nodes.map(name),
        leader: name('n2'),
        afflicted: new Set(),
        maxAfflicted: 2,
        rng: rngOf(seed),
      });
    const view = { nodes: nodes.map(move), leaders: [move('n2')] };
    for (const variant of nemesis.variants) {
      for (let seed = 0; seed < 10; seed++) {
        const recorded = choose(variant, seed, stay);
        const { targets, summary, data } = choose(variant, seed, move) ?? {};
        expect(recorded && moveFault(recorded, nemesis, move, view)).toMatchObject({
          targets,
          summary,
          data,
        });
      }
    }
  },
);
