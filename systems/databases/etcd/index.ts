import { type Address, clientAddress } from '../../../core/cluster/cluster.ts';
import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import { type Settings, readSettings } from '../../../core/options/settings.ts';
import type { NodeConfig, System } from '../../../core/system/system.ts';
import { createLaunch, createTraits } from '../../../core/system/defaults.ts';
import { createEtcdClient } from './client.ts';
import { formatAuthority } from './grpc-call.ts';
import { openGrpc } from './grpc-session.ts';
import { inspectEtcd, moveLeader, readVersion } from './inspect.ts';
import { createEtcdLoadClient } from './load-client.ts';
import { operationNames } from './operations.ts';

const settings = [
  oneOf('reads', {
    summary: 'How reads are served: index confirms with a majority first; local may be stale.',
    values: ['index', 'local'],
    default: 'index',
  }),
  integerSetting('heartbeatMs', {
    summary: 'The heartbeat interval of the leader, in milliseconds.',
    default: 100,
  }),
  integerSetting('electionMs', {
    summary: 'The election timeout, in milliseconds.',
    default: 1000,
  }),
  oneOf('unsafe-no-fsync', {
    summary: 'Whether members acknowledge writes without syncing them to disk.',
    values: ['false', 'true'],
    default: 'false',
  }),
] as const;

/** etcd 3.4 or newer, through its gRPC API. */
export const etcd: System = {
  name: 'etcd',
  summary: 'etcd, a key-value store on Raft, through its gRPC API.',
  driver: {
    operations: operationNames,
    connect: (node, { timeoutMs, clock, settings: chosen }) =>
      createEtcdClient({
        open: (withinMs) => openGrpc(clientAddress(node), withinMs),
        timeoutMs,
        clock,
        isSerializable: isSerializable(chosen),
      }),
    createLoadClient: (target, { settings: chosen, ...options }) =>
      createEtcdLoadClient(() => clientAddress(target), isSerializable(chosen), options),
    inspect: (node) => inspectEtcd(node.id, clientAddress(node)),
    moveLeader,
    readVersion,
  },
  traits: createTraits({
    getDurability: (chosen) => (chosen['unsafe-no-fsync'] === 'true' ? 'unsynced' : 'synced'),
  }),
  settings,
  launch: createLaunch({
    ports: [
      { name: 'client', port: 2379, reachedBy: 'clients' },
      { name: 'peer', port: 2380, reachedBy: 'peers' },
    ],
    image: { kind: 'packages', packages: ['etcd-server'] },
    command,
    program: {
      name: 'etcd',
      remedy: 'Install it (on Debian: apt-get install etcd-server), or use --world docker.',
    },
    sharesAddresses: true,
  }),
};

function isSerializable(chosen: Settings): boolean {
  return readSettings(settings, chosen).reads === 'local';
}

/** A member's ID is derived from its address, so all members must use the same address for it. */
function command(place: NodeConfig, chosen: Settings): readonly string[] {
  const { id, host, nodes, listen, peers, cluster, dataDir } = place;
  const { heartbeatMs, electionMs } = readSettings(settings, chosen);
  const toUrl = (node: string, name: string, at?: Pick<Address, 'host'>): string => {
    const address = (node === id ? listen : peers[node])?.[name];
    if (address === undefined) throw new Error(`expected the ${name} address of ${node}, got none`);
    return `http://${formatAuthority({ ...address, ...at })}`;
  };
  const advertised = toUrl(id, 'peer', { host });
  const members = nodes.map((node) => `${node}=${node === id ? advertised : toUrl(node, 'peer')}`);
  const options = {
    name: id,
    'data-dir': `${dataDir}/etcd`,
    logger: 'zap',
    'listen-client-urls': toUrl(id, 'client'),
    'advertise-client-urls': toUrl(id, 'client', { host }),
    'listen-peer-urls': toUrl(id, 'peer'),
    'initial-advertise-peer-urls': advertised,
    'initial-cluster': members.join(','),
    'initial-cluster-token': cluster,
    'heartbeat-interval': heartbeatMs,
    'election-timeout': electionMs,
    // Without compaction and a higher quota, etcd rejects writes after 2 GB.
    'quota-backend-bytes': 8 * 2 ** 30,
    'auto-compaction-mode': 'revision',
    'auto-compaction-retention': 10_000,
  };
  return [
    'etcd',
    ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...(chosen['unsafe-no-fsync'] === 'true' ? ['--unsafe-no-fsync'] : []),
  ];
}
