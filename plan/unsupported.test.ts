import { expect, it } from 'vitest';
import { describeOpen } from '../core/verdict/obligations.ts';
import { getBundledParts } from './registry/parts.ts';
import { planCommand } from '../commands/testing/plans.ts';
import { listUnsupported } from './unsupported.ts';

it.each([
  ['partition,kill', true],
  ['kill,power', false],
  ['none', false],
])('a run with the faults %s names power loss as not tried: %s', (faults, expected) => {
  const plan = planCommand(`register --world sim --nemesis ${faults}`);
  const untried = listUnsupported(plan, getBundledParts('register', 'raft'), {});
  expect(describeOpen(untried).join().includes('--nemesis power')).toBe(expected);
});

it('does not claim that nobody asked for partitions, since a seed has only some of all faults', () => {
  const plan = planCommand('register --world sim --nemesis kill');
  const untried = listUnsupported(plan, getBundledParts('register', 'raft'), {});
  expect(describeOpen(untried)).toContain('partition (not among the faults that ran)');
});
