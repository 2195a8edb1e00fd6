import { once } from 'node:events';
import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { text } from 'node:stream/consumers';
import { defineSystem } from '../../custom/definition.ts';
import type { StartingNode, Target } from '../../custom/peer.ts';
import { type ZooKeeper, openZooKeeper } from './connection.ts';
import { locks } from './locks.ts';
import { registers } from './registers.ts';

/**
 * The class path covers both Debian's packages and the official image. The image's logging
 * configuration is in /conf; without it, every request is logged.
 */
const start = `
jars="/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:$(echo /apache-zookeeper-*/lib)/*:/conf"
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$jars" \\
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$1/zoo.cfg"`;

export const zookeeper = defineSystem<ZooKeeper>({
  name: 'zookeeper',
  summary: 'ZooKeeper 3.8: registers, sets, and the lock recipe.',
  image: 'zookeeper:3.8',
  packages: ['libzookeeper-java', 'libslf4j-java', 'default-jre-headless'],
  sharesAddresses: true,
  command: ({ dataDir }) => ['sh', '-c', start, 'sh', dataDir],
  port: { client: 2181, quorum: 2888, election: 3888 },
  settings: {
    reads: {
      choice: ['quorum', 'synced', 'any'],
      description:
        'What a client does before a read: a write that a quorum commits, a sync, or nothing.',
    },
    fencing: {
      choice: ['yes', 'no'],
      description: 'Whether the protected resource rejects stale fencing tokens.',
    },
  },
  files: (node) => ({ 'zoo.cfg': buildConfig(node), 'data/myid': String(node.index + 1) }),
  leader: async (node) => {
    const status = await fetchStatus(node);
    const [, epoch = '0'] = /^Zxid: 0x(\w+)\w{8}$/m.exec(status) ?? [];
    const [, mode] = /^Mode: (\w+)$/m.exec(status) ?? [];
    // A server without a mode is not serving requests.
    const leader = mode === undefined ? null : mode === 'leader' || mode === 'standalone';
    return { leader, term: Number.parseInt(epoch, 16) };
  },
  client: {
    open: openZooKeeper,
    close: (connection) => connection.close(),
    ...registers,
    ...locks,
  },
});

function buildConfig({ nodes, dataDir, ports, host }: StartingNode): string {
  return [
    'tickTime=500',
    'initLimit=20',
    'syncLimit=10',
    `dataDir=${dataDir}/data`,
    `clientPort=${ports.client}`,
    `clientPortAddress=${host}`,
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    'minSessionTimeout=1000',
    ...nodes.map((each, index) => {
      const { quorum, election } = each.ports;
      return `server.${index + 1}=${each.host}:${quorum}:${election}`;
    }),
  ].join('\n');
}

/** Sends the four-letter command `srvr`, and returns its text response. */
async function fetchStatus({ host, port, signal }: Target): Promise<string> {
  const socket = addAbortSignal(signal, connect({ host, port }));
  await once(socket, 'connect', { signal });
  socket.end('srvr');
  return text(socket);
}
