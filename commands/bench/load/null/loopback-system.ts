import { clientAddress } from '../../../../core/cluster/cluster.ts';
import { entryPath } from '../../../../core/entry-point.ts';
import type { System } from '../../../../core/system/system.ts';
import { createLaunch, createTraits } from '../../../../core/system/defaults.ts';
import { probeConnection } from '../../../../systems/custom/reachable.ts';
import { createRespLoadClient } from '../../../../systems/resp/load-client.ts';
import { nullSystem } from './null-system.ts';

const inspectDeadlineMs = 500;

/**
 * A map in a separate process behind a local socket. It measures the overhead of the generator, the
 * connection and a Node.js server. It supports one node, because nothing is replicated.
 */
export const loopbackSystem: System = {
  name: 'loopback',
  traits: createTraits({ maxNodes: 1 }),
  summary: 'A map behind a local socket. Measures connection overhead.',
  driver: {
    operations: ['read', 'write'],
    connect: (node, options) => nullSystem.driver.connect(node, options),
    async inspect(node) {
      const signal = AbortSignal.timeout(inspectDeadlineMs);
      const problem = await probeConnection(clientAddress(node), signal);
      if (problem !== null) throw new Error(problem);
      return nullSystem.driver.inspect(node);
    },
    createLoadClient: (target, options) =>
      createRespLoadClient(() => clientAddress(target), options),
  },
  settings: [],
  launch: createLaunch({
    ports: [{ name: 'client', port: 7000, reachedBy: 'clients' }],
    image: { kind: 'bundled' },
    command: ({ nodeBinary, packageRoot, listen }) => [
      nodeBinary,
      `${packageRoot}/${entryPath('commands/bench/load/null/loopback-server.ts')}`,
      JSON.stringify(listen.client),
    ],
  }),
};
