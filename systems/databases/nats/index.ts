import { fetchDirectly } from '../direct-http.ts';
import { defineSystem } from '../../custom/definition.ts';
import type { SetupTarget, StartingNode } from '../../custom/peer.ts';
import { type JetStream, openJetStream } from './jetstream.ts';
import { queueStream, queues } from './queues.ts';
import { registerStream, registers } from './registers.ts';

export const nats = defineSystem<JetStream>({
  name: 'nats',
  summary: 'NATS 2.9 with JetStream: queues and registers on replicated streams.',
  image: 'nats:2.9',
  packages: ['nats-server'],
  sharesAddresses: true,
  command: ({ dataDir }) => ['nats-server', '-c', `${dataDir}/nats.conf`],
  port: { client: 4222, http: 8222, cluster: 6222 },
  settings: {
    reads: {
      choice: ['leader', 'any'],
      description: 'Whether reads go to the leader or to any replica (allow_direct).',
    },
  },
  files: (node) => ({ 'nats.conf': buildConfig(node) }),
  leader: async ({ host, ports, signal }) => {
    const answer = await fetchDirectly(`http://${host}:${ports.http}/jsz`, { signal });
    if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
    const { meta_cluster: cluster } = (await answer.json()) as JetStreamInfo;
    return cluster?.leader;
  },
  async setup(nodes) {
    const connection = await openJetStream(nodes[0] as SetupTarget);
    try {
      for (const stream of [queueStream, registerStream]) {
        const config = { ...stream, num_replicas: Math.min(nodes.length, 3) };
        await connection.ask(`$JS.API.STREAM.CREATE.${config.name}`, config);
      }
    } finally {
      connection.close();
    }
  },
  client: {
    open: openJetStream,
    close: (connection) => connection.close(),
    ...registers,
    ...queues,
  },
});

interface JetStreamInfo {
  readonly meta_cluster?: { readonly leader?: string };
}

function buildConfig({ id, host, port, ports, nodes, dataDir }: StartingNode): string {
  const routes = nodes.map((each) => `nats://${each.host}:${each.ports.cluster}`);
  return `
server_name: ${id}
listen: "${host}:${port}"
http: "${host}:${ports.http}"
jetstream { store_dir: "${dataDir}/js", max_mem: 64MB, max_file: 1GB }
cluster { name: dtest, listen: "${host}:${ports.cluster}", routes: [${routes.join(', ')}] }`;
}
