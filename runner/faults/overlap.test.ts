import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import { nemeses } from '../../nemesis/index.ts';
import { canOverlap } from './overlap.ts';

function chooseOnRole(kind: 'ambush' | 'kill', variant: string, node: string) {
  const nemesis = nemeses[kind]!;
  const fault = nemesis.choose(variant, {
    nodes: [node],
    otherNodes: ['n1', 'n2'].filter((other) => other !== node),
    leader: undefined,
    afflicted: new Set(),
    maxAfflicted: 1,
    rng: rngOf(1),
  });
  return { nemesis, fault: fault! };
}

it('allows only one ambush at a time, even on different roles', () => {
  const ambush = chooseOnRole('ambush', 'pause', 'n1');
  expect(canOverlap(ambush, chooseOnRole('ambush', 'stall', 'n2'))).toBe(false);
  expect(canOverlap(ambush, chooseOnRole('kill', 'one', 'n2'))).toBe(true);
});
