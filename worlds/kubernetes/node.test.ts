import { expect, it } from 'vitest';
import type { Deadline } from './lifecycle.ts';
import { type PodNodeOptions, createPodNode } from './node.ts';

/** Creates a node whose pod never appears, and whose waits reject with their limit. */
function createNodeWithoutPod(startTimeoutMs: number | undefined) {
  const waitUntil = (_isDone: unknown, { timeoutMs }: Deadline) =>
    Promise.reject(new Error(`waited ${timeoutMs} ms`));
  return createPodNode({
    startTimeoutMs,
    state: { id: 'n1', workload: { object: { spec: { template: { spec: { containers: [] } } } } } },
    history: { listRuns: () => [] },
    deployment: { manifest: { workloads: [] }, setVersion: () => Promise.resolve() },
    lifecycle: { waitUntil },
  } as unknown as PodNodeOptions);
}

it.each([
  [undefined, 180_000],
  [600_000, 600_000],
  [30_000, 180_000],
])('with a `startTimeoutMs` of %s, a replacement pod has %d ms', async (given, expected) => {
  const node = createNodeWithoutPod(given);
  await expect(node.start()).rejects.toThrow(`waited ${expected} ms`);
  await expect(node.deletePod()).rejects.toThrow(`waited ${expected} ms`);
});
