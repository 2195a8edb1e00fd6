/**
 * The firewall rules of one node. They are on the receiver, so that a link can be cut in one
 * direction, and cuts match only peers, so that dtest's clients get through.
 */
export interface InboundRules {
  readonly peers: readonly string[];
  /** The addresses of the peers whose packets are dropped. */
  readonly cut: ReadonlySet<string>;
  /** Ports that only peers may reach. Default: none. */
  readonly closed?: readonly number[];
}

/** The packet counters of one node. */
export interface InboundCounts {
  /** Packets dropped by cuts since the node was created, excluding probes. */
  readonly dropped: number;
  /** Probes by sender address, counted under the current rules. */
  readonly arrived: ReadonlyMap<string, number>;
  readonly blocked: ReadonlyMap<string, number>;
  /** Client packets dropped at closed ports under the current rules. */
  readonly fromClients: number;
}

/**
 * A mechanism for applying rules, as shell scripts for the node's network namespace. Each gives two
 * guarantees. The rules change and the probe counters are reset in one transaction, so every count
 * belongs to the current rules. The `dropped` counter is never reset.
 */
export interface Mechanism {
  readonly name: string;
  /** An idempotent script that creates what `apply` needs. */
  readonly prepare: string;
  apply(rules: InboundRules): string;
  /** Prints the counters for `counts`. */
  readonly read: string;
  counts(output: string): InboundCounts;
  /** Starts to count the packets of each peer in front of the cuts, without probes. Runs after `prepare`. */
  countTraffic(peers: readonly string[]): string;
  /** Prints those counters for `parseTraffic`. */
  readonly readTraffic: string;
  /** Returns the packets so far by the sender's address. */
  parseTraffic(output: string): ReadonlyMap<string, number>;
}

/**
 * Probes are UDP datagrams to this port, which is outside the ephemeral range. No program listens:
 * the receiver's kernel counts and discards a probe either at the cut or after all other filters.
 * Both results are observed, and neither is inferred from silence.
 */
export const probePort = 61_999;
/** The two packets of `buildTimingScript`, which are not the nodes' traffic either. */
const timingMatches = [`dport ${probePort}`, `sport ${probePort}`];

const nft: Mechanism = {
  name: 'nft',
  prepare: 'nft add table inet dtest',
  apply: ({ peers, cut, closed = [] }) => {
    const others = peers.length === 0 ? '' : `ip saddr != { ${peers.join(', ')} } `;
    const clients =
      closed.length === 0
        ? []
        : [
            `add rule inet dtest links iifname != "lo" ${others}tcp dport { ${closed.join(', ')} } counter counter name dropped drop`,
          ];
    const links = peers
      .filter((peer) => cut.has(peer))
      .flatMap((peer) => [
        `add rule inet dtest links ip saddr ${peer} udp dport ${String(probePort)} counter drop`,
        `add rule inet dtest links ip saddr ${peer} counter name dropped drop`,
      ]);
    const probes = peers.map(
      (peer) =>
        `add rule inet dtest probes ip saddr ${peer} udp dport ${String(probePort)} counter drop`,
    );
    return heredoc('nft -f -', [
      'add table inet dtest',
      'add counter inet dtest dropped',
      'add chain inet dtest links { type filter hook input priority -300; }',
      'add chain inet dtest probes { type filter hook input priority 300; }',
      'flush chain inet dtest links',
      'flush chain inet dtest probes',
      ...links,
      ...clients,
      ...probes,
    ]);
  },
  countTraffic: (peers) =>
    heredoc('nft -f -', [
      'add table inet dtest_traffic',
      'add chain inet dtest_traffic peers { type filter hook input priority -310; }',
      'flush chain inet dtest_traffic peers',
      `add rule inet dtest_traffic peers udp dport ${String(probePort)} accept`,
      ...timingMatches.map((side) => `add rule inet dtest_traffic peers tcp ${side} accept`),
      ...peers.map((peer) => `add rule inet dtest_traffic peers ip saddr ${peer} counter`),
    ]),
  readTraffic: 'nft list table inet dtest_traffic',
  parseTraffic: (output) =>
    toCountMap(output.matchAll(/ip saddr (\S+) counter packets (\d+)/g), 1, 2),
  read: 'nft list table inet dtest',
  counts: (output) => {
    const [before = '', behind = ''] = output.split(/^\s*chain probes\b/m);
    const dropped = /counter dropped \{\s*packets (\d+)/.exec(output)?.[1];
    const probe = new RegExp(
      `ip saddr (\\S+) udp dport ${String(probePort)} counter packets (\\d+)`,
      'g',
    );
    return {
      dropped: Number(dropped ?? 0),
      blocked: toCountMap(before.matchAll(probe), 1, 2),
      arrived: toCountMap(behind.matchAll(probe), 1, 2),
      fromClients: Number(/iifname != "lo" .*? counter packets (\d+)/.exec(before)?.[1] ?? 0),
    };
  },
};

/**
 * Cuts jump to `DTEST-DROPPED` instead of dropping directly, because `apply` resets the counters of
 * `DTEST-LINKS`.
 */
function iptables(name: string, command: string): Mechanism {
  const onProbes = (chain: string, peer: string) =>
    `-A ${chain} -s ${peer} -p udp -m udp --dport ${String(probePort)} -j DROP`;
  return {
    name,
    prepare: [
      `${command} -w -n -L DTEST-PROBES > /dev/null 2>&1 ||`,
      heredoc(`${command}-restore -w --noflush`, [
        '*filter',
        ':DTEST-DROPPED - [0:0]',
        ':DTEST-LINKS - [0:0]',
        ':DTEST-PROBES - [0:0]',
        ':DTEST-TRAFFIC - [0:0]',
        '-A DTEST-DROPPED -j DROP',
        '-A INPUT -j DTEST-TRAFFIC',
        '-A INPUT -j DTEST-LINKS',
        '-A INPUT -j DTEST-PROBES',
        'COMMIT',
      ]),
    ].join(' '),
    apply: ({ peers, cut, closed = [] }) =>
      heredoc(`${command}-restore -w --noflush`, [
        '*filter',
        ':DTEST-LINKS - [0:0]',
        ':DTEST-PROBES - [0:0]',
        ...peers
          .filter((peer) => cut.has(peer))
          .flatMap((peer) => [
            onProbes('DTEST-LINKS', peer),
            `-A DTEST-LINKS -s ${peer} -j DTEST-DROPPED`,
          ]),
        ...(closed.length === 0
          ? []
          : [
              ...peers.map((peer) => `-A DTEST-LINKS -s ${peer} -j RETURN`),
              `-A DTEST-LINKS ! -i lo -p tcp -m multiport --dports ${closed.join(',')} -j DTEST-DROPPED`,
            ]),
        ...peers.map((peer) => onProbes('DTEST-PROBES', peer)),
        'COMMIT',
      ]),
    countTraffic: (peers) =>
      heredoc(`${command}-restore -w --noflush`, [
        '*filter',
        ':DTEST-TRAFFIC - [0:0]',
        `-A DTEST-TRAFFIC -p udp -m udp --dport ${String(probePort)} -j RETURN`,
        ...timingMatches.map((side) => `-A DTEST-TRAFFIC -p tcp -m tcp --${side} -j RETURN`),
        ...peers.map((peer) => `-A DTEST-TRAFFIC -s ${peer} -j RETURN`),
        'COMMIT',
      ]),
    readTraffic: `${command}-save -c -t filter`,
    parseTraffic: (output) =>
      toCountMap(output.matchAll(/^\[(\d+):\d+\] -A DTEST-TRAFFIC -s ([\d.]+)/gm), 2, 1),
    read: `${command}-save -c -t filter`,
    counts: (output) => {
      const dropped = /^\[(\d+):\d+\] -A DTEST-DROPPED -j DROP/m.exec(output)?.[1];
      const probesIn = (chain: string) =>
        new RegExp(`^\\[(\\d+):\\d+\\] -A ${chain} -s ([\\d.]+)(?:/32)? -p udp`, 'gm');
      return {
        dropped: Number(dropped ?? 0),
        blocked: toCountMap(output.matchAll(probesIn('DTEST-LINKS')), 2, 1),
        arrived: toCountMap(output.matchAll(probesIn('DTEST-PROBES')), 2, 1),
        fromClients: Number(/^\[(\d+):\d+\] -A DTEST-LINKS ! -i lo/m.exec(output)?.[1] ?? 0),
      };
    },
  };
}

/** In order of preference. Kernel support is detected by trying each one. */
export const mechanisms: readonly Mechanism[] = [
  nft,
  iptables('iptables', 'iptables-nft'),
  iptables('iptables-legacy', 'iptables-legacy'),
];

/**
 * Builds a script that sends a probe to each address. `/dev/udp` is built into bash, so it starts
 * no process.
 */
export function probeScript(addresses: readonly string[]): string {
  return addresses
    .map((address) => `echo probe > /dev/udp/${address}/${String(probePort)}`)
    .join('\n');
}

/**
 * Builds a script that prints the microseconds until the kernel at an address refuses a connection.
 * Unlike a probe's datagram, these packets are impaired like all others.
 */
export function buildTimingScript(address: string): string {
  const nowUs = '${EPOCHREALTIME/[.,]/}';
  return `sent=${nowUs}; true 2> /dev/null < /dev/tcp/${address}/${probePort}; echo $((${nowUs} - sent))`;
}

function heredoc(command: string, lines: readonly string[]): string {
  return `${command} << 'END'\n${lines.join('\n')}\nEND`;
}

function toCountMap(
  matches: Iterable<RegExpExecArray>,
  key: number,
  count: number,
): Map<string, number> {
  const found = new Map<string, number>();
  for (const match of matches) found.set(match[key] ?? '', Number(match[count] ?? 0));
  return found;
}
