import { randomInt } from 'node:crypto';
import type { NodeId } from '../../../core/cluster/node-id.ts';

/**
 * - `loopback`: every node believes that the whole cluster is on 127.0.0.1, with unique ports.
 * - `per-node`: every node knows its own address, and all use the same ports.
 */
export type Addressing = 'loopback' | 'per-node';

/**
 * The addresses of a cluster. They are in 127.0.0.0/8, where any user can listen on the host, so a
 * node's address means the same to its peers and to every client on the host.
 */
export interface Subnet {
  readonly cidr: string;
  /** The address of the hub, the namespace with the bridge that connects the nodes. */
  readonly hub: string;
  readonly addresses: ReadonlyMap<NodeId, string>;
}

const firstNodeNumber = 11;

/** Chooses one of 48,000 subnets, apart from the loopback addresses that people configure. */
export function chooseSubnet(nodes: readonly NodeId[]): Subnet {
  const maxNodes = 255 - firstNodeNumber;
  if (nodes.length > maxNodes) {
    throw new Error(
      `expected at most ${maxNodes} nodes in network namespaces, got ${nodes.length}`,
    );
  }
  const prefix = `127.${randomInt(64, 255)}.${randomInt(256)}`;
  return {
    cidr: `${prefix}.0/24`,
    hub: `${prefix}.1`,
    addresses: new Map(nodes.map((id, index) => [id, `${prefix}.${firstNodeNumber + index}`])),
  };
}

/** The port in the hub that accepts the nodes' connections to anything outside the cluster. */
export const gatewayPort = 1053;

/** Builds the script that connects the nodes' namespaces, given by their holders' PIDs, to a bridge. */
export function buildHubScript(subnet: Subnet, pids: readonly number[], iptables: string): string {
  const { hub, cidr } = subnet;
  const redirect = `-p tcp -j REDIRECT --to-ports ${gatewayPort}`;
  return joinSteps([
    ...prepareKernel,
    runBatch([
      'link add name br0 type bridge',
      ...pids.flatMap((pid, index) => [
        `link add name node${index} type veth peer name eth0 netns ${pid}`,
        `link set node${index} master br0 up`,
      ]),
      ...assignAddress('br0', hub, cidr),
    ]),
    restoreNat(iptables, [
      `-A PREROUTING -d ${hub} ${redirect}`,
      `-A PREROUTING ! -d ${cidr} ${redirect}`,
    ]),
  ]);
}

export interface NodeLayout {
  readonly subnet: Subnet;
  readonly address: string;
  readonly iptables: string;
  /** The host's name server, whose queries go through the hub. */
  readonly nameServer: string | undefined;
}

/** Builds the script that gives a node its address, and the chains that `planForwarding` fills. */
export function buildNodeScript({ subnet, address, iptables, nameServer }: NodeLayout): string {
  const { hub, cidr } = subnet;
  const toHub = `-j DNAT --to-destination ${hub}:${gatewayPort}`;
  return joinSteps([
    ...prepareKernel,
    'echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start',
    runBatch([
      ...assignAddress('eth0', address, cidr),
      `route add default via ${hub} dev eth0 onlink`,
    ]),
    restoreNat(iptables, [
      ':DTEST-IN - [0:0]',
      ':DTEST-OUT - [0:0]',
      ':DTEST-HOLD - [0:0]',
      '-A PREROUTING -j DTEST-IN',
      `-A OUTPUT -d ${address} -j DTEST-IN`,
      '-A INPUT -i eth0 -d 127.0.0.1 -j SNAT --to-source 127.0.0.1',
      ...(nameServer === undefined
        ? []
        : [`-A OUTPUT -d ${nameServer} -p udp --dport 53 ${toHub}`]),
      `-A OUTPUT ! -d ${cidr} -j DTEST-OUT`,
      `-A POSTROUTING -o eth0 ! -s ${address} -j SNAT --to-source ${address}`,
    ]),
    // Otherwise a packet that an impairment has delayed is not translated, and resets its connection.
    'echo 1 > /proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal',
  ]);
}

/** Builds a script that changes the NAT table in one transaction. A chain that it declares is emptied. */
export function restoreNat(iptables: string, rules: readonly string[]): string {
  return `{ ${iptables}-restore -w --noflush << 'END'\n*nat\n${rules.join('\n')}\nCOMMIT\nEND\n}`;
}

/**
 * Builds a script that tracks the datagrams to these ports as new flows. NAT applies only to the first packet
 * of a flow, so a socket that sent to a port before it was open would otherwise never reach it.
 */
export function restartUdpFlows(iptables: string, ports: readonly number[]): string {
  const rules = ports.map((port) => `-A OUTPUT -p udp --dport ${port} -j CT --zone-orig 1\n`);
  // Everything else works on a kernel without conntrack zones.
  return `{ ${iptables}-restore -w << 'END' || true\n*raw\n${rules.join('')}COMMIT\nEND\n}`;
}

/** A script that selects the one congestion control that every namespace may use. */
export const useReno = 'echo reno > /proc/sys/net/ipv4/tcp_congestion_control';

/** A new namespace inherits the host's settings, which may reject translated loopback packets. */
const prepareKernel = [
  'echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet',
  'for filter in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $filter; done',
];

function assignAddress(device: string, address: string, cidr: string): string[] {
  return [
    'link set lo up',
    `address add ${address}/24 dev ${device} scope global`,
    `link set ${device} up`,
    // The local table is consulted first, and would otherwise keep all of 127.0.0.0/8 on `lo`.
    `route add ${cidr} dev ${device} src ${address} table local`,
  ];
}

function runBatch(commands: readonly string[]): string {
  return `{ ip -batch - << 'END'\n${commands.join('\n')}\nEND\n}`;
}

function joinSteps(steps: readonly string[]): string {
  return steps.join(' &&\n');
}
