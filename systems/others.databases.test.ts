import { describe, expect, it } from 'vitest';
import { isInstalled } from '../core/testing/programs.ts';
import { eventually } from '../core/testing/eventually.ts';
import type { Op } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { systems } from './index.ts';
import { foreignCluster } from './testing/local-cluster.ts';

const op = (name: string, value: Json = null): Op => ({ op: name, key: 'k ☃', value });

const steps: readonly (readonly [name: string, value: Json, answer: Json])[] = [
  ['read', null, null],
  ['cas', [null, 1], [null, 1]],
  ['cas', [null, 2], 'fail'],
  ['cas', [1, { a: 'é' }], [1, { a: 'é' }]],
  ['cas', [1, 2], 'fail'],
  ['read', null, { a: 'é' }],
  ['write', 7, 7],
  ['read', null, 7],
];

/** Third-party programs are tested only if they are installed. */
function isMissing(name: string): boolean {
  const program = systems[name]?.launch.program?.name ?? '';
  return !isInstalled(program);
}

describe.each([
  { name: 'etcd', nodes: 3 },
  { name: 'redis', nodes: 1 },
])('$name, as $nodes processes,', ({ name, nodes }) => {
  it.skipIf(isMissing(name))(
    'serves every operation through every node, and reports its leader',
    async () => {
      const system = systems[name]!;
      await using cluster = await foreignCluster(system, nodes);
      const leader = await cluster.leader();
      for (const node of cluster.nodes) {
        await using client = await eventually(`a client of ${node.id}`, () =>
          cluster.client(node).catch(() => undefined),
        );
        await eventually(
          `${node.id} to serve`,
          async () => (await client.invoke(op('delete'))).phase === 'ok',
        );
        const results = [];
        for (const [each, value] of steps) results.push(await client.invoke(op(each, value)));
        const answers = results.map((each) => (each.phase === 'ok' ? each.value : each.phase));
        expect(answers).toEqual(steps.map(([, , answer]) => answer));
        const status = await eventually(`${node.id} to follow ${leader.id}`, async () => {
          const found = await cluster.status(node);
          return found?.leader === leader.id ? found : undefined;
        });
        expect(status.role).toBe(node.id === leader.id ? 'leader' : 'follower');
      }
    },
  );
});
