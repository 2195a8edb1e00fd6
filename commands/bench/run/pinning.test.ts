import { describe, expect, it } from 'vitest';
import type { Node } from '../../../core/cluster/cluster.ts';
import { describePinning } from '../../../reports/benchmark/notes.ts';
import { createPinner } from './pinner.ts';
import { assignCpus } from './pinning.ts';

const separate = (count: number): number[][] => Array.from({ length: count }, (_, at) => [at]);
const hyperThreaded = (count: number): number[][] =>
  Array.from({ length: count }, (_, at) => [at, at + count]);

describe('the assignment of CPUs', () => {
  it.each([
    [separate(4), 1, 3, 'generator on CPU 3, nodes on CPUs 0-2'],
    [separate(8), 2, 5, 'generator on CPUs 6-7, nodes on CPUs 0-5'],
    [hyperThreaded(4), 1, 3, 'generator on CPUs 3,7, nodes on CPUs 0-2,4-6'],
  ])('gives the generator whole cores of %j', (cores, threads, nodes, expected) => {
    expect(describePinning(assignCpus(cores, { threads, nodes })!)).toBe(expected);
  });

  it.each([
    [separate(2), 1, 1],
    [separate(4), 1, 5],
    [separate(4), 8, 1],
    [hyperThreaded(2), 1, 3],
  ])('is impossible with %j, %i threads and %i nodes', (cores, threads, nodes) => {
    expect(assignCpus(cores, { threads, nodes })).toBeNull();
  });
});

it('a node that cannot be pinned ends pinning for all systems, with the reason', async () => {
  const pinned: (readonly number[])[] = [];
  const nodeWith = (pinToCpus: (cpus: readonly number[]) => Promise<unknown>): Node =>
    ({ readCpuTimeMs: () => Promise.resolve(0), pinToCpus }) as unknown as Node;
  const willing = nodeWith((cpus) => Promise.resolve(pinned.push(cpus)));
  const refusing = nodeWith(() => Promise.reject(new Error('not permitted')));
  const pinner = createPinner({ generatorCpus: [2], nodeCpus: [0, 1] });
  expect(await pinner.pin([willing])).toEqual([2]);
  expect(await pinner.pin([refusing])).toEqual([0, 1, 2]);
  expect(await pinner.pin([willing])).toEqual([0, 1, 2]);
  expect(pinned).toEqual([[0, 1]]);
  expect(pinner.getPinning()).toEqual({ whyNot: 'a node could not be pinned: not permitted' });
});
