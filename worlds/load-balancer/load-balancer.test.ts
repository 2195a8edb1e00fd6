import { once } from 'node:events';
import { createServer as createHttp } from 'node:http';
import { type Server, type Socket, connect, createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { Address, Node } from '../../core/cluster/cluster.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { openLoadBalancer } from './load-balancer.ts';
import { openExternalBalancer } from './external-balancer.ts';
import { balancerPrograms } from './programs.ts';

interface TestNode extends Node, AsyncDisposable {
  isHealthy: boolean;
}

/** A node served by this process. */
async function nodeOf(id: string, server: Server): Promise<TestNode> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const nothing = (): Promise<void> => Promise.resolve();
  const kill = async (): Promise<void> => {
    if (!server.listening) return;
    server.close();
    for (const socket of sockets) socket.destroy();
    await once(server, 'close');
  };
  return {
    id,
    isHealthy: true,
    addresses: { client: server.address() as unknown as Address },
    start: nothing,
    kill,
    isRunning: () => Promise.resolve(server.listening),
    logs: () => Promise.resolve(''),
    [Symbol.asyncDispose]: kill,
  };
}

/** Responds to any data with its name. */
const named = (id: string): Promise<TestNode> =>
  nodeOf(
    id,
    createServer((socket) => socket.on('data', () => socket.write(id))),
  );

function frontOf(nodes: readonly TestNode[], isHttp = false) {
  const isHealthy = (node: Node): Promise<boolean> =>
    Promise.resolve(nodes.find(({ id }) => id === node.id)!.isHealthy);
  return openLoadBalancer({ nodes, policy: 'round-robin', isHttp, isHealthy });
}

async function dial({ host, port }: Address): Promise<Socket> {
  const socket = connect(port, host);
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

async function asked(socket: Socket): Promise<string> {
  socket.write('x');
  const [answer] = (await once(socket, 'data')) as [Buffer];
  return answer.toString();
}

describe('a TCP load balancer routes connections', () => {
  it('round-robin, skipping a node that refuses them', async () => {
    await using one = await named('n1');
    await using other = await named('n2');
    await using front = await frontOf([one, other]);
    const ask = async (): Promise<string> => {
      const socket = await dial(front.node.addresses.client!);
      const answer = await asked(socket);
      socket.destroy();
      return answer;
    };
    expect([await ask(), await ask()].toSorted()).toEqual(['n1', 'n2']);
    expect(await front.shares()).toEqual({ n1: 1, n2: 1 });
    await one.kill();
    expect([await ask(), await ask(), await ask()]).toEqual(['n2', 'n2', 'n2']);
  });

  it('away from a node that fails its health checks, until it recovers', async () => {
    await using one = await named('n1');
    await using other = await named('n2');
    await using front = await frontOf([one, other]);
    const sockets = [
      await dial(front.node.addresses.client!),
      await dial(front.node.addresses.client!),
    ];
    const answers = await Promise.all(sockets.map(asked));
    const first = sockets[answers.indexOf('n1')]!;
    one.isHealthy = false;
    await once(first, 'close');
    const askedNow = async (): Promise<string> => {
      const socket = await dial(front.node.addresses.client!);
      return asked(socket).finally(() => socket.destroy());
    };
    expect([await askedNow(), await askedNow()]).toEqual(['n2', 'n2']);
    one.isHealthy = true;
    await eventually('n1 to be back', async () => (await askedNow()) === 'n1');
    for (const socket of sockets) socket.destroy();
  });
});

it('a missing load balancer program is reported with its packages', async () => {
  await using node = await named('n1');
  const program = { ...balancerPrograms.haproxy!, command: ['no-such-balancer'] };
  await expect(openExternalBalancer(program, { nodes: [node], isHttp: false })).rejects.toThrow(
    /expected no-such-balancer to run.*not found.*apt-get install haproxy/u,
  );
});

describe('an HTTP load balancer', () => {
  /** Closes the connection on the first request and responds to the others. */
  const faulty = async () => {
    const heard: string[] = [];
    const nodes = await Promise.all(
      ['n1', 'n2'].map((id) =>
        nodeOf(
          id,
          createHttp((request, response) => {
            heard.push(`${request.method}`);
            if (heard.length === 1) request.socket.destroy();
            else response.end(id);
          }),
        ),
      ),
    );
    return { heard, nodes };
  };
  const fetched = async (address: Address, method: string): Promise<number | null> => {
    const url = `http://${address.host}:${address.port}/`;
    const response = await fetch(url, {
      method,
      ...(method === 'POST' ? { body: 'x' } : {}),
    }).catch(() => null);
    await response?.text();
    return response?.status ?? null;
  };

  it.each([
    ['asks another node again for what changes nothing', 'GET', 200, ['GET', 'GET']],
    ['sends nothing twice that may have had an effect', 'POST', null, ['POST']],
  ])('%s', async (_, method, status, all) => {
    const { heard, nodes } = await faulty();
    await using _one = nodes[0]!;
    await using _other = nodes[1]!;
    await using front = await frontOf(nodes, true);
    expect(await fetched(front.node.addresses.client!, method)).toBe(status);
    expect(heard).toEqual(all);
  });
});
