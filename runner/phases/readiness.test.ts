import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { getBundledSystem } from '../../plan/registry/find-system.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { nodeAt, oddServer } from '../../systems/custom/testing/odd-server.ts';
import { waitForReadiness } from './readiness.ts';

/** Every wait ends immediately and advances the clock by ten seconds. */
function hastyClock(): Clock {
  let nowNs = 0;
  return {
    nowNs: () => nowNs,
    sleep() {
      nowNs += 10e9;
      return Promise.resolve();
    },
    after: () => () => undefined,
  };
}

async function problem(
  node: Node,
  told: Pick<SystemDefinition<unknown>, 'ready' | 'leader'> = {},
): Promise<unknown> {
  const client = http({ read: 'GET /say/500?broken -> value' });
  const system = await createSystemFromDefinition({ name: 'odd', client, ...told });
  const cluster = { world: 'local', nodes: [node, { ...node, id: 'n2' }] } as unknown as Cluster;
  return waitForReadiness({ system, clock: hastyClock() }, cluster, {}).catch(
    (error: unknown) => error,
  );
}

it('nodes that never become ready are reported with the last error of the readiness check', async () => {
  await using server = await oddServer();
  const wanted = 'expected every node to be ready within 60 s of the start, got: n1, n2: ';
  const advice = '; if they need longer, set `startTimeoutMs` in the system file';
  const read = 'cannot be read: GET /say/500?broken: 500 broken';
  expect(await problem(server.node)).toMatchObject({ message: `${wanted}${read}${advice}` });
  const ready = await problem(server.node, { ready: 'GET /say/503?early' });
  expect(ready).toMatchObject({ message: `${wanted}GET /say/503?early: 503 early${advice}` });
});

it('the error names the address if nothing listens on it', async () => {
  await using server = await oddServer();
  // The local end of a connection has a port on which no process can listen.
  // Unless it is bound, Linux may give a client the same port, and connect the client to itself.
  const host = '127.0.0.1';
  const socket = connect({ host, port: server.node.addresses.port?.port ?? 0, localAddress: host });
  await once(socket, 'connect');
  const { localPort = 0 } = socket;
  const error = await problem(nodeAt(localPort));
  socket.destroy();
  expect(String(error)).toContain(`n1, n2: no connection to 127.0.0.1:${localPort}`);
});

it('a missing leader is reported only if the system reports leaders', async () => {
  await using server = await oddServer();
  const error = await problem(server.node, { leader: 'GET /say/200?{"leader":null} -> leader' });
  expect(String(error)).toContain('to follow one leader within 60 s');
});

it('a system without a leader is not told to follow one, whatever roles it reports', async () => {
  const chord = getBundledSystem('chord');
  const inspect = ({ id }: Node) => Promise.resolve({ id, role: 'candidate', term: 0 } as const);
  const system = { ...chord, driver: { ...chord.driver, inspect } };
  const cluster = { world: 'local', nodes: [nodeAt(1)] } as unknown as Cluster;
  await expect(waitForReadiness({ system, clock: hastyClock() }, cluster, {})).rejects.toThrow(
    'expected every node to be ready within 60 s of the start, got: n1: not ready',
  );
});

it('a request for the leader that selects no field uses the whole body', async () => {
  await using server = await oddServer();
  const client = http({ read: 'GET /say/200?1' });
  const leader = 'GET /say/200?true';
  const { driver } = await createSystemFromDefinition({ name: 'odd', client, leader });
  expect(await driver.inspect(server.node)).toMatchObject({ role: 'leader' });
});
