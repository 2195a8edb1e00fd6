import { defineSystem } from '../definition.ts';
import { http } from '../clients/http-requests.ts';
import type { StartingNode } from '../peer.ts';

/**
 * The key-value service with an HAProxy on each node. Clients connect to HAProxy, which balances
 * across all nodes.
 */
export default defineSystem({
  name: 'kv-behind-haproxy',
  command: ({ dataDir }) => [
    'sh',
    '-c',
    'haproxy -f "$0/haproxy.cfg" & exec node kv-service.ts',
    dataDir,
  ],
  port: { client: 8080, service: 8081 },
  env: ({ id, ports, dataDir, peers }) => ({
    ID: id,
    PORT: String(ports.service),
    DATA_DIR: dataDir,
    PEERS: peers.map((peer) => `${peer.id}=http://${peer.host}:${peer.ports.service}`).join(','),
  }),
  files: (node) => ({ 'haproxy.cfg': configOf(node) }),
  client: http({
    read: 'GET /kv/{key} -> value',
    write: 'PUT /kv/{key} {"value": {value}}',
    cas: 'POST /kv/{key}/cas {"from": {from}, "to": {to}}',
  }),
});

function configOf({ host, ports, nodes }: StartingNode): string {
  const servers = nodes.map(
    (node) => `  server ${node.id} ${node.host}:${node.ports.service} check`,
  );
  return `
defaults
  mode http
  timeout connect 1s
  timeout client 10s
  timeout server 10s
listen kv
  bind ${host}:${ports.client}
  balance leastconn
  option httpchk GET /status
  default-server inter 200ms fall 3 rise 2 on-marked-down shutdown-sessions
${servers.join('\n')}
`;
}
