import { describe, expect, it } from 'vitest';
import { testContext } from '../../worlds/kubernetes/testing/cluster.ts';
import { diagnoseKubernetes } from './diagnose-kubernetes.ts';

describe.concurrent('diagnoseKubernetes', () => {
  it.each([
    [testContext, undefined, 'good', 'runs with NET_ADMIN'],
    [testContext, 'localhost/Not-A-Name', 'missing', 'InvalidImageName'],
    ['no-such-context', undefined, 'missing', 'no-such-context'],
  ])('reports the context %s with the helper %s as %s', async (context, image, state, text) => {
    const [world] = await diagnoseKubernetes(context, image);
    expect(world?.found).toContain(text);
    expect(world?.state).toBe(state);
  });
});
