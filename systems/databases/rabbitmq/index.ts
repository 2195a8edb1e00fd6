import { setTimeout as sleep } from 'node:timers/promises';
import { defineSystem } from '../../custom/definition.ts';
import type { Target } from '../../custom/peer.ts';
import { defineProcedure, signalAll, waitFor } from '../procedure.ts';
import { type Rabbitmq, declareQuorumQueues, openSession, queues } from './queues.ts';
import { rabbitmqEnvironment, rabbitmqFiles, rabbitmqStartCommand } from './start.ts';

/** Longer than the peers' failure detection timeout. */
const silenceMs = 7000;
/** The minimum time until an operator notices the partition. */
const partitionedMs = 5000;

const split = defineProcedure({
  name: 'split',
  summary:
    'pauses a node until its peers declare it down, lets it serve on its own, and then restarts it as an operator would',
  needsLeader: false,
  async inject({ target }) {
    await signalAll([target], 'pause');
    await sleep(silenceMs);
    await signalAll([target], 'resume');
    await sleep(partitionedMs);
  },
  async heal({ target }) {
    await target.node.kill();
    await target.node.start();
    await waitFor(`${target.id} to take clients`, async () => {
      (await openSession(target)).close();
      return true;
    });
  },
});

export const rabbitmq = defineSystem<Rabbitmq>({
  name: 'rabbitmq',
  // A node that starts while its peers are unreachable gives up after a while.
  expectedExits: ['timeout_waiting_for_tables'],
  summary:
    'RabbitMQ: quorum queues, or before version 4 classic queues that are mirrored to all nodes.',
  image: 'rabbitmq:3.10',
  packages: ['rabbitmq-server'],
  sharesAddresses: true,
  port: { amqp: 5672, distribution: 25672, mapper: 4369 },
  settings: {
    queues: {
      choice: ['quorum', 'mirrored'],
      description:
        'Whether queues are replicated by Raft (x-queue-type), or by mirroring (ha-mode).',
    },
    cluster_partition_handling: {
      choice: ['pause_minority', 'autoheal', 'ignore'],
      description: 'How nodes handle a network partition. RabbitMQ 4.3 and later ignore it.',
    },
  },
  command: rabbitmqStartCommand,
  env: rabbitmqEnvironment,
  files: rabbitmqFiles,
  nemeses: [split],
  // Nodes that miss each other at startup would form separate clusters with separate queues.
  async setup(nodes) {
    for (const node of nodes) {
      await waitFor(`${node.id} to be in the cluster`, async () => {
        const connection = await openSession(node);
        const { channel } = connection;
        const asked =
          node.index === 0 ? channel.assertQueue('joined', {}) : channel.checkQueue('joined');
        await asked.finally(() => connection.close());
        return true;
      });
    }
    await declareQuorumQueues(nodes[0] as Target);
  },
  client: queues,
});
