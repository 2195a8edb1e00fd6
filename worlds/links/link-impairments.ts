import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImpairmentCounts, LinkImpairments } from '../../core/cluster/cluster.ts';
import { probePort } from './link-rules.ts';

/** The impairments of the packets that a node sends to one peer. */
export interface PeerImpairments {
  readonly peer: string;
  readonly impairments: LinkImpairments;
}

/** A node's counters of outgoing packets under the current impairments. */
export interface OutboundCounts {
  readonly totals: ImpairmentCounts;
  /** The number of probes that were sent over an impaired link, by peer address. */
  readonly met: ReadonlyMap<string, number>;
}

/** A mechanism for impairing a node's outgoing packets, as shell scripts for its network namespace. */
export interface ImpairmentMechanism {
  readonly name: string;
  /** A script that fails if the kernel lacks support. */
  readonly prepare: string;
  readonly supports: (impairments: LinkImpairments) => boolean;
  /** Returns a script that replaces all impairments. An empty array removes them. */
  apply(peers: readonly PeerImpairments[]): string;
  readonly read: string;
  readonly counts: (output: string) => OutboundCounts;
}

/**
 * The kernel's netem, which is the fastest. It cannot reset connections, and newer kernels cannot
 * duplicate packets per peer.
 */
const netem: ImpairmentMechanism = {
  name: 'netem',
  prepare: `
tc qdisc add dev lo root handle 1: htb default 0 &&
tc class add dev lo parent 1: classid 1:10 htb rate 10gbit quantum 60000 &&
tc qdisc add dev lo parent 1:10 netem delay 1ms &&
tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 192.0.2.1/32 flowid 1:10
result=$?
tc qdisc del dev lo root
(exit $result)`,
  supports: ({ duplication, resets = 0, closes = 0, idleCloses = 0, backlog = 0, afterMs = 0 }) =>
    duplication + resets + closes + idleCloses + backlog + afterMs === 0,
  apply: (peers) =>
    [
      'tc qdisc del dev eth0 root 2> /dev/null',
      ...(peers.length === 0 ? ['true'] : [buildClassTree(peers)]),
    ].join('\n'),
  read: 'tc -s class show dev eth0; tc filter show dev eth0',
  counts: (output) => {
    const met = new Map<string, number>();
    let delayed = 0;
    let lost = 0;
    for (const [, id = '', sent, dropped] of output.matchAll(
      /class htb 1:(\w+)[^]*?Sent \d+ bytes (\d+) pkt \(dropped (\d+)/g,
    )) {
      const packets = Number(sent) + Number(dropped);
      if (Number.parseInt(id, 16) < firstDistanceClass) {
        delayed += Number(sent);
        lost += Number(dropped);
        continue;
      }
      if (Number.parseInt(id, 16) < firstProbeClass) continue;
      const peer = new RegExp(`flowid 1:${id}\\b[^]*?match (\\w{8})/ffffffff at 16`).exec(output);
      if (peer?.[1] !== undefined) met.set(parseHexAddress(peer[1]), packets);
    }
    return { totals: { delayed, lost }, met };
  },
};

const firstPeerClass = 0x10;
/** The classes of links that have a distance and no fault, whose packets are not counted. */
const firstDistanceClass = 0x800;
const firstProbeClass = 0x1000;

/**
 * Builds two traffic classes per peer. One impairs its packets. The other only counts probes, which
 * must not wait behind a backlog. In both worlds, a node's device is eth0.
 */
function buildClassTree(peers: readonly PeerImpairments[]): string {
  const addClass = (id: string): string =>
    `tc class add dev eth0 parent 1: classid 1:${id} htb rate 10gbit quantum 60000`;
  const addFilter = (priority: number, match: string, id: string): string =>
    `tc filter add dev eth0 parent 1: protocol ip prio ${priority} u32 ${match} flowid 1:${id}`;
  const isProbe = `match ip protocol 17 0xff match ip dport ${probePort} 0xffff`;
  const lines = peers.flatMap(({ peer, impairments }, at) => {
    const id = ((hasFault(impairments) ? firstPeerClass : firstDistanceClass) + at).toString(16);
    const probeId = (firstProbeClass + at).toString(16);
    const limit = computeQueueLimit(impairments);
    return [
      addClass(id),
      `tc qdisc add dev eth0 parent 1:${id} netem limit ${limit} ${formatNetemArgs(impairments)}`,
      addClass(probeId),
      addFilter(1, `match ip dst ${peer}/32 ${isProbe}`, probeId),
      addFilter(2, `match ip dst ${peer}/32`, id),
    ];
  });
  return ['tc qdisc add dev eth0 root handle 1: htb default 0', ...lines].join(' &&\n');
}

function hasFault({ distanceMs: _, ...fault }: LinkImpairments): boolean {
  return Object.values(fault).some((amount) => amount > 0);
}

const maxQueuedPackets = 10_000;
/** The longest backlog of a link with limited bandwidth, as in `link-impairments.pl`. */
const maxBacklogMs = 2000;
const maxPacketBytes = 1500;

/** Returns the number of packets that netem may hold, which includes those that it only delays. */
function computeQueueLimit({ bytesPerSecond, delayMs = 0, slowMs }: LinkImpairments): number {
  if (bytesPerSecond === undefined) return maxQueuedPackets;
  const bytes = (bytesPerSecond * (maxBacklogMs + delayMs + slowMs)) / 1000;
  return Math.min(maxQueuedPackets, Math.ceil(bytes / maxPacketBytes));
}

/**
 * Formats the arguments of netem. Its jitter is centered on the delay, whereas dtest's is added to
 * it.
 */
export function formatNetemArgs(impairments: LinkImpairments): string {
  const {
    delayMs = 0,
    distanceMs = 0,
    slowMs,
    correlation = 0,
    loss,
    corruption = 0,
    bytesPerSecond,
  } = impairments;
  const percent = (share: number): string => `${String(100 * share)}%`;
  const half = slowMs / 2;
  return [
    `delay ${String(distanceMs + delayMs + half)}ms ${String(half)}ms ${percent(correlation)}`,
    ...(loss > 0 ? [`loss ${percent(loss)}`] : []),
    ...(corruption > 0 ? [`corrupt ${percent(corruption)}`] : []),
    ...(bytesPerSecond === undefined ? [] : [`rate ${String(8 * bytesPerSecond)}bit`]),
  ].join(' ');
}

function parseHexAddress(hex: string): string {
  return [...Buffer.from(hex, 'hex')].join('.');
}

const program = readFileSync(join(import.meta.dirname, 'link-impairments.pl'), 'utf8');
const queueNumber = 61;
/** The firewall mark of packets that have already been impaired. */
const mark = 61;

/**
 * A user-space program that receives every packet for an impaired peer through NFQUEUE. It exits
 * with the shell, so impairments never outlive the dtest process that created them.
 */
export const queue: ImpairmentMechanism = {
  name: 'nfqueue',
  prepare: `
if [ -z "\${IMPAIRER_PID:-}" ]; then
read -r -d '' impairer_program << 'END-OF-PROGRAM'
${program}
END-OF-PROGRAM
coproc IMPAIRER { exec perl -e "$impairer_program" ${String(queueNumber)} ${String(mark)} ${String(probePort)}; }
read -r response <&"\${IMPAIRER[0]}"
fi &&
for tables in iptables-nft iptables-legacy; do
impairer_tables=$tables
$tables-restore -w --noflush << 'END' && break
*mangle
:DTEST-IMPAIR - [0:0]
${ruleFor('-d 192.0.2.1')}
COMMIT
END
done &&
{ $impairer_tables -w -t mangle -C POSTROUTING -j DTEST-IMPAIR 2> /dev/null ||
{ $impairer_tables -w -t mangle -A PREROUTING -j DTEST-IMPAIR &&
$impairer_tables -w -t mangle -A POSTROUTING -j DTEST-IMPAIR; }; } &&
ask_impairer() { echo "$*" >&"\${IMPAIRER[1]}" && read -r response <&"\${IMPAIRER[0]}"; }`,
  supports: () => true,
  apply: (peers) =>
    [
      "$impairer_tables-restore -w --noflush << 'END' &&",
      '*mangle',
      ':DTEST-IMPAIR - [0:0]',
      ...peers.flatMap(listQueuedTraffic).map((match) => ruleFor(match)),
      'COMMIT',
      'END',
      ['ask_impairer clear', ...peers.map(commandFor)].join(' &&\n'),
    ].join('\n'),
  read: 'ask_impairer counts && echo "$response"',
  counts: (output) => {
    const pairs = output
      .trim()
      .split(' ')
      .map((pair) => pair.split('='));
    const numbers = new Map(pairs.map(([name = '', count]) => [name, Number(count)]));
    const met = [...numbers].filter(([name]) => name.startsWith('met:'));
    return {
      totals: Object.fromEntries([...numbers].filter(([name]) => !name.startsWith('met:'))),
      met: new Map(met.map(([name, count]) => [name.slice('met:'.length), count])),
    };
  },
};

/**
 * The receiver adds the distance, which is the same in both directions. While a packet is queued at its
 * sender, TCP holds back the next ones (see TCP Small Queues), which would add latency.
 */
function listQueuedTraffic({ peer, impairments }: PeerImpairments): string[] {
  const outbound = hasFault(impairments) ? `-d ${peer}` : `-d ${peer} -p udp --dport ${probePort}`;
  return impairments.distanceMs === undefined ? [outbound] : [outbound, `-s ${peer}`];
}

/** Returns the iptables rule that hands the matching packets to the program. */
export function ruleFor(match: string, chain = 'DTEST-IMPAIR'): string {
  const past = `-m mark ! --mark ${String(mark)}`;
  return `-A ${chain} ${match} ${past} -j NFQUEUE --queue-num ${String(queueNumber)} --queue-bypass`;
}

function commandFor({ peer, impairments }: PeerImpairments): string {
  const args = Object.entries(impairments).map(([name, amount]) => `${name}=${String(amount)}`);
  return ['ask_impairer impair', peer, ...args].join(' ');
}

/** In order of preference. Kernel support is detected by trying each one. */
export const impairmentMechanisms: readonly ImpairmentMechanism[] = [netem, queue];
