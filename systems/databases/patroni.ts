import { fetchDirectly } from './direct-http.ts';
import { defineSystem } from '../custom/definition.ts';
import type { Peer, StartingNode } from '../custom/peer.ts';
import { defineProcedure, waitFor } from './procedure.ts';
import { postgresqlClient, schema } from './postgresql-client.ts';
import { type Postgresql, queryOnce, user } from './postgresql-connection.ts';
import { postgresqlSettings } from './postgresql.ts';
import { asPostgres, serverOptions } from './postgresql-server.ts';

/**
 * Patroni daemonizes the server. The shell adopts it (PR_SET_CHILD_SUBREAPER), so that it remains
 * part of the node and is killed and paused with it.
 */
const start = `
cd "$1" || exit
${asPostgres}
hash patroni etcd || exit
# In a container process ids repeat from one start to the next.
rm -f data/postmaster.pid
adopt='import ctypes, os, sys; ctypes.CDLL(None).prctl(36, 1); os.execvp("sh", sys.argv[1:])'
exec $as python3 -c "$adopt" sh -c '
etcd --config-file etcd.json &
# It ends if etcd has not settled on its version yet, and is started again, as by systemd.
while :; do patroni patroni.yml & echo $! >patroni.pid; wait $!; sleep 1; done &
# Where only the process group is killed, as by a second Ctrl-C, the pipe closes and the server is stopped too.
sleep infinity | setsid sh -c "cat; pg_ctl stop -D data -m immediate" &
wait'`;

/** Sends the signal through PostgreSQL, which runs as the same user as Patroni in every world. */
function signalPatroni(node: Peer, signal: 'STOP' | 'CONT'): Promise<unknown> {
  return queryOnce(
    node,
    `copy (select where false) to program 'kill -${signal} $(cat ../patroni.pid)'`,
  );
}

const hang = defineProcedure({
  name: 'hang',
  summary: 'pauses Patroni on the primary, while its PostgreSQL keeps running',
  needsLeader: true,
  inject: ({ target }) => signalPatroni(target, 'STOP'),
  heal: ({ target }) => signalPatroni(target, 'CONT'),
});

const switchover = defineProcedure({
  name: 'switchover',
  summary: 'asks Patroni to switch over to a standby',
  needsLeader: true,
  async inject({ target }) {
    let status = 0;
    let body = '';
    await waitFor('a standby that is fit to take over', async () => {
      const response = await fetchDirectly(`${apiUrl(target)}/switchover`, {
        method: 'POST',
        body: JSON.stringify({ leader: target.id }),
        signal: AbortSignal.timeout(30_000),
      });
      body = await response.text();
      status = response.status;
      // After another fault, Patroni needs a few seconds to choose a candidate.
      return !body.startsWith('switchover is not possible');
    });
    if (status !== 200) throw new Error(`expected Patroni to switch over, got: ${body}`);
  },
});

export const patroni = defineSystem<Postgresql>({
  name: 'patroni',
  summary:
    'PostgreSQL 15 under Patroni 3.0, which promotes a standby when the lease of the primary in etcd expires.',
  packages: ['postgresql', 'patroni', 'python3-etcd', 'etcd-server'],
  sharesAddresses: true,
  // Patroni exits if it starts before etcd has settled, and the start script restarts it, as systemd would.
  expectedExits: ['/python3/dist-packages/'],
  port: { postgresql: 5432, api: 8008, etcd: 2379, raft: 2380 },
  settings: {
    ...postgresqlSettings,
    target_session_attrs: {
      ...postgresqlSettings.target_session_attrs,
      choice: ['primary', 'any'],
    },
    synchronous_mode: {
      choice: ['strict', 'on', 'off'],
      description:
        'Whether a commit waits for the synchronous standby: always (strict), only if there is one (on), or never (off).',
    },
  },
  files: (node) => ({
    'etcd.json': JSON.stringify(etcdConfig(node)),
    'patroni.yml': JSON.stringify(patroniConfig(node)),
  }),
  command: ({ dataDir }) => ['sh', '-c', start, 'sh', dataDir],
  nemeses: [hang, switchover],
  async leader(node) {
    const { state, role, timeline = 0 } = await fetchStatus(node, node.signal);
    if (state !== 'running') throw new Error(`expected PostgreSQL to be running, it is ${state}`);
    return { leader: role !== 'replica', term: timeline };
  },
  setup: (nodes) =>
    waitFor('a primary', () =>
      Promise.any(nodes.map((node) => queryOnce(node, schema).then(() => true))),
    ),
  client: postgresqlClient,
});

function apiUrl({ host, ports }: Peer): string {
  return `http://${host}:${ports.api}`;
}

interface Status {
  readonly state: string;
  readonly role: string;
  readonly timeline?: number;
}

async function fetchStatus(node: Peer, signal: AbortSignal): Promise<Status> {
  const response = await fetchDirectly(`${apiUrl(node)}/patroni`, { signal });
  return (await response.json()) as Status;
}

function etcdConfig({ id, index, nodes, host, ports }: StartingNode): object {
  const advertisedHost = nodes[index]?.host;
  return {
    name: id,
    'data-dir': 'etcd',
    logger: 'zap',
    'log-level': 'error',
    'enable-grpc-gateway': true,
    'listen-client-urls': `http://${host}:${ports.etcd}`,
    'advertise-client-urls': `http://${advertisedHost}:${ports.etcd}`,
    'listen-peer-urls': `http://${host}:${ports.raft}`,
    'initial-advertise-peer-urls': `http://${advertisedHost}:${ports.raft}`,
    'initial-cluster': nodes
      .map((each) => `${each.id}=http://${each.host}:${each.ports.raft}`)
      .join(),
  };
}

function patroniConfig({
  id,
  index,
  nodes,
  host,
  port,
  ports,
  dataDir,
  settings,
}: StartingNode): object {
  const advertisedHost = nodes[index]?.host;
  return {
    scope: 'dtest',
    name: id,
    restapi: { listen: `${host}:${ports.api}`, connect_address: `${advertisedHost}:${ports.api}` },
    // Only the local etcd member, which fails together with this node.
    etcd3: { hosts: [`127.0.0.1:${ports.etcd}`], use_proxies: true },
    // The watchdog would reboot the machine.
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: {
        // In seconds. Patroni 3.2 and later raise a shorter lease to this one.
        ttl: 20,
        loop_wait: 1,
        retry_timeout: 3,
        synchronous_mode: settings.synchronous_mode !== 'off',
        synchronous_mode_strict: settings.synchronous_mode === 'strict',
        postgresql: { use_pg_rewind: true },
      },
      initdb: [{ encoding: 'UTF8' }, { locale: 'C' }],
    },
    postgresql: {
      listen: `${host}:${port}`,
      connect_address: `${advertisedHost}:${port}`,
      data_dir: `${dataDir}/data`,
      pgpass: `${dataDir}/pgpass`,
      authentication: { superuser: { username: user }, replication: { username: 'replicator' } },
      pg_hba: ['host all all all trust', 'host replication all all trust'],
      basebackup: { checkpoint: 'fast' },
      remove_data_directory_on_rewind_failure: true,
      parameters: serverOptions,
    },
  };
}
