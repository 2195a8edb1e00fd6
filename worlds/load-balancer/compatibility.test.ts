import { describe, expect, it } from 'vitest';
import { databases } from '../../systems/databases/index.ts';
import { bundledSystems } from '../../systems/index.ts';
import { whyNoLoadBalancer } from './compatibility.ts';

const { raft } = bundledSystems;
const { redlock } = databases;

describe('a load balancer', () => {
  it.each([
    ['fits the world local', raft!, 'local', null],
    ['fits the world docker', raft!, 'docker', null],
    ['has no sockets in the simulator', raft!, 'sim', /no sockets/],
    ['is not put before what runs already', raft!, 'existing', /existing cluster/],
    ['hides nodes from clients that ask all of them', redlock!, 'local', /connects to all nodes/],
  ] as const)('%s', (_, system, world, expected) => {
    const unsupportedReason = whyNoLoadBalancer(system, world);
    if (expected === null) expect(unsupportedReason).toBeNull();
    else expect(unsupportedReason).toMatch(expected);
  });
});
