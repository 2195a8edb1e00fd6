// cspell:ignore sqlstate
import { expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import type { Json } from '../../core/json.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { foreignCluster } from '../testing/local-cluster.ts';
import { databases } from './index.ts';
import { openMariadb } from './mariadb-connection.ts';

/** An operation on one of two keys, with its expected result. */
const steps: readonly (readonly [op: string, key: string, value: Json, answer: Json])[] = [
  ['read', "it's ☃", null, null],
  ['cas', "it's ☃", [null, 1], [null, 1]],
  ['cas', "it's ☃", [null, 2], 'fail'],
  ['cas', "it's ☃", [1, 'é"\\'], [1, 'é"\\']],
  ['read', "it's ☃", null, 'é"\\'],
  ['write', "it's ☃", 7, 7],
  ['add-and-get', "it's ☃", null, 8],
  ['append', 'list', 3, 3],
  ['add', 'list', 'b', 'b'],
  ['read', 'list', null, [3, 'b']],
  ['delete', 'list', null, null],
  ['read', 'list', null, null],
];

it.concurrent.for([
  { name: 'postgresql', program: 'psql', nodes: 1 },
  { name: 'mariadb', program: 'mariadbd', nodes: 1 },
  { name: 'mongodb', program: 'mongod', nodes: 1 },
  { name: 'consul', program: 'consul', nodes: 1 },
  // With three shards, the client has to follow redirects.
  { name: 'valkey-cluster', program: 'valkey-server', nodes: 6 },
])('$name serves every operation', async ({ name, program, nodes }, { skip }) => {
  skip(!isInstalled(program));
  const system = databases[name]!;
  await using cluster = await foreignCluster(system, nodes);
  await system.driver.setup?.(cluster.nodes);
  const [node] = cluster.nodes;
  await eventually(
    'the server',
    async () => (await cluster.once(node!, { op: 'read', key: 'x', value: null })).phase === 'ok',
  );
  await using client = await cluster.client(node!);
  const answers: Json[] = [];
  for (const [op, key, value] of steps) {
    const outcome = await client.invoke({ op, key, value });
    answers.push(outcome.phase === 'ok' ? outcome.value : outcome.phase);
  }
  expect(answers).toEqual(steps.map(([, , , answer]) => answer));
});

it.concurrent('a deadlock is not definite on a Galera node outside the primary component', async ({
  skip,
}) => {
  skip(!isInstalled('mariadbd'));
  // A server without replication reports the cluster status "Disconnected".
  await using cluster = await foreignCluster(databases.mariadb!, 1);
  const [address] = Object.values(cluster.nodes[0]!.addresses);
  const raiseDeadlock = async (isGalera: boolean): Promise<unknown> => {
    const server = await eventually('the server', () =>
      openMariadb(address!, { isGalera }).catch(() => undefined),
    );
    const error = await server
      .query("signal sqlstate '40001' set mysql_errno = 1213")
      .catch((error: unknown) => error);
    server.close();
    return error;
  };
  expect(await raiseDeadlock(false)).toMatchObject({ name: 'DefiniteFailure' });
  expect(await raiseDeadlock(true)).toMatchObject({ name: 'Error', errno: 1213 });
});
