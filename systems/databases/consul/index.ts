import { fetchDirectly } from '../direct-http.ts';
import { defineSystem } from '../../custom/definition.ts';
import type { StartingNode } from '../../custom/peer.ts';
import { consulClient } from './operations.ts';

/**
 * Since 1.14, servers also listen on a fixed gRPC port, which nodes on one address cannot share.
 * Earlier versions reject the flag that disables it.
 */
const startOnSharedAddress = `
consul agent -help 2>&1 | grep -q grpc-tls-port && grpc=-grpc-tls-port=-1
exec "$@" $grpc`;

export const consul = defineSystem({
  name: 'consul',
  summary: "Consul's key-value store, on a cluster of servers.",
  image: 'hashicorp/consul:1.21',
  packages: [],
  sharesAddresses: true,
  port: { http: 8500, server: 8300, serf: 8301 },
  settings: {
    reads: {
      choice: ['consistent', 'default', 'stale'],
      description:
        'The consistency mode of reads: confirmed by a quorum, served by the leader under its lease, or served by any server.',
    },
  },
  command({ host, dataDir }) {
    const command = ['consul', 'agent', `-config-file=${dataDir}/consul.json`];
    return host === '0.0.0.0' ? command : ['sh', '-c', startOnSharedAddress, 'sh', ...command];
  },
  files: (node) => ({ 'consul.json': JSON.stringify(buildConfig(node)) }),
  async leader({ url, signal }) {
    const response = await fetchDirectly(`${url}/v1/status/leader`, { signal });
    if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
    return (await response.json()) as string;
  },
  client: consulClient,
});

function buildConfig({ id, index, host, ports, dataDir, nodes, peers }: StartingNode): object {
  return {
    server: true,
    node_name: id,
    data_dir: `${dataDir}/data`,
    bootstrap_expect: nodes.length,
    bind_addr: host,
    client_addr: host,
    advertise_addr: nodes[index]?.host,
    ports: { http: ports.http, server: ports.server, serf_lan: ports.serf, serf_wan: -1, dns: -1 },
    retry_join: peers.map((peer) => `${peer.host}:${peer.ports.serf}`),
    retry_interval: '1s',
    // By default, Consul contacts HashiCorp to check for updates.
    disable_update_check: true,
    disable_anonymous_signature: true,
    // Nodes on one machine would otherwise derive the same ID.
    disable_host_node_id: true,
    // A killed server must remain a voter.
    autopilot: { cleanup_dead_servers: false },
    // The timing that HashiCorp recommends for production. The default is five times slower.
    performance: { raft_multiplier: 1 },
    // All clients have the same address.
    limits: { http_max_conns_per_client: 10_000 },
  };
}
