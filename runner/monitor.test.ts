import { expect, it } from 'vitest';
import { listExitedByDesign } from './monitor.ts';

/** A node with one incarnation for each exit code. Null stands for one that still runs. */
function createNode(id: string, ...codes: (number | null)[]) {
  const incarnations = codes.map((code) => ({
    startedAgoMs: 2,
    ...(code !== null && { endedAgoMs: 1, exit: { code, signal: null, log: '' } }),
  }));
  return { id, incarnations: () => Promise.resolve(incarnations) };
}

it('a node has exited by design only if its last process ended with a declared exit', async () => {
  const nodes = [createNode('n1', 1, 7), createNode('n2', 7, 1), createNode('n3', 7, null)];
  const exited = await listExitedByDesign({
    test: { plan: { expectedExits: ['7'] }, system: {} },
    cluster: { nodes },
    recorder: { nowNs: () => 1e9 },
  } as never);
  expect(exited.map(({ id }) => id)).toEqual(['n1']);
});
