import type { Peer, StartingNode } from '../../custom/peer.ts';
import { user } from './queues.ts';

/**
 * Erlang finds a node's port through the host's port mapper (epmd). Nodes on one machine would
 * share one, and a fault on one node would take it away from all. So each node runs a separate one,
 * and registers its peers there while it runs.
 *
 * The wrapper of a system package changes the user and directory, so this calls the underlying
 * script, which execs the server. Any other server on PATH comes first.
 *
 * The first node creates the virtual host late in its boot, and a node that is joining at that
 * moment never starts that host. The others therefore wait until the first, at `FOUNDER`, accepts
 * clients. A proxy accepts every connection, but closes it if the node does not listen. Only a
 * connection that stays open counts, which `read` reports as a timeout, with a status above 128.
 */
const start = `
cd "$HOME" || exit
chmod 600 .erlang.cookie
case $(command -v rabbitmq-server) in
  '' | /usr/sbin/* | /usr/bin/* | /sbin/* | /bin/*) PATH=/usr/lib/rabbitmq/bin:$PATH ;;
esac
hash epmd rabbitmq-server || exit
epmd &
until epmd -names >/dev/null 2>&1; do sleep 0.1; done
for registration in "$@"; do
  exec {mapper}<>/dev/tcp/127.0.0.1/$ERL_EPMD_PORT
  printf "$registration" >&$mapper
done
while [ -n "$FOUNDER" ]; do
  (read -t 0.5 <"/dev/tcp/$FOUNDER") 2>/dev/null
  [ $? -le 128 ] || break
  sleep 0.2
done
exec rabbitmq-server`;

/** Returns the command that starts a RabbitMQ node. */
export function rabbitmqStartCommand({ peers }: StartingNode): readonly string[] {
  return ['bash', '-c', start, 'bash', ...peers.map(encodeRegistration)];
}

/** ALIVE2_REQ of Erlang's distribution protocol, escaped for `printf`: a normal node on TCP, versions 6 to 5. */
function encodeRegistration({ id, ports: { distribution = 0 } }: Peer): string {
  const short = (value: number): number[] => [value >> 8, value & 0xff];
  const name = [...short(id.length), ...Buffer.from(id)];
  const request = [120, ...short(distribution), 77, 0, ...short(6), ...short(5), ...name, 0, 0];
  return [...short(request.length), ...request].map((byte) => `\\x${byte.toString(16)}`).join('');
}

function erlangNodeName({ id, host }: Peer): string {
  return `${id}@${host}`;
}

/** Returns the environment variables of a RabbitMQ node. */
export function rabbitmqEnvironment({
  index,
  nodes,
  dataDir,
  host,
  ports,
  start: startKind,
}: StartingNode): Readonly<Record<string, string>> {
  const own = nodes[index] as Peer;
  const founder = nodes[0] as Peer;
  // One scheduler without busy waiting, because several nodes share the machine.
  const schedulerFlags = '+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none +Q 4096 +P 65536';
  return {
    HOME: dataDir,
    FOUNDER: index > 0 && startKind === 'first' ? `${founder.host}/${founder.port}` : '',
    ERL_EPMD_PORT: String(ports.mapper),
    ...(host === '0.0.0.0' ? {} : { ERL_EPMD_ADDRESS: host }),
    RUNNING_UNDER_SYSTEMD: 'true',
    RABBITMQ_NODENAME: erlangNodeName(own),
    RABBITMQ_USE_LONGNAME: String(own.host.includes('.')),
    RABBITMQ_DIST_PORT: String(ports.distribution),
    RABBITMQ_MNESIA_BASE: `${dataDir}/mnesia`,
    RABBITMQ_LOG_BASE: dataDir,
    RABBITMQ_LOGS: '-',
    RABBITMQ_CONFIG_FILE: `${dataDir}/rabbitmq.config`,
    RABBITMQ_ENABLED_PLUGINS_FILE: `${dataDir}/plugins`,
    RABBITMQ_CONF_ENV_FILE: `${dataDir}/none`,
    // Declare a silent node down after 4 s instead of 60 s.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `${schedulerFlags} -kernel net_ticktime 4 -kernel inet_dist_use_interface {${host.replaceAll('.', ',')}}`,
  };
}

/** Returns the configuration files of a RabbitMQ node. */
export function rabbitmqFiles({
  nodes,
  dataDir,
  host,
  port,
  settings,
}: StartingNode): Readonly<Record<string, string>> {
  // The first node finds no cluster however often it retries, and creates one. The file uses Erlang
  // terms, because translating the newer format slows down every start.
  const config = `[{rabbit, [
  {tcp_listeners, [{"${host}", ${port}}]},
  {cluster_nodes, {[${nodes.map((each) => `'${erlangNodeName(each)}'`).join()}], disc}},
  {cluster_formation, [{discovery_retry_limit, 2}]},
  {cluster_partition_handling, ${settings.cluster_partition_handling}},
  {load_definitions, "${dataDir}/definitions.json"},
  {log, [{categories, [{connection, [{level, error}]}]}]}
]}].
`;
  // RabbitMQ 4 has no mirrored queues, and does not start with their policy.
  const policies = settings.queues === 'mirrored' ? [mirroringPolicy] : [];
  return {
    '.erlang.cookie': 'dtest',
    plugins: '[].\n',
    'rabbitmq.config': config,
    'definitions.json': JSON.stringify({ ...definitions, policies }),
  };
}

const definitions = {
  vhosts: [{ name: '/' }],
  users: [{ name: user, password: user, tags: '' }],
  permissions: [{ user, vhost: '/', configure: '.*', write: '.*', read: '.*' }],
};

const mirroringPolicy = {
  name: 'mirrored',
  vhost: '/',
  pattern: '^mirrored-',
  'apply-to': 'queues',
  priority: 0,
  definition: { 'ha-mode': 'all', 'ha-sync-mode': 'automatic' },
};
