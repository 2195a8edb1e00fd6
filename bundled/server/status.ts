import type { HostConfig } from '../../core/protocol/host-config.ts';
import type { Counters, ProtocolStatus } from '../../core/protocol/protocol.ts';
import type { FullStatus } from '../../core/system/system.ts';
import type { LoopStats } from './loop.ts';
import type { PeerStats } from './peers/peer-transport.ts';
import type { RespStats } from './resp/server.ts';
import type { WalStats } from './wal/wal.ts';

/** The statistics of all server components. */
export interface ComponentStats {
  readonly protocol: ProtocolStatus;
  readonly counters: Counters;
  readonly loop: LoopStats;
  readonly wal: WalStats;
  readonly peers: PeerStats;
  readonly resp: RespStats;
  /** Event loop delay. */
  readonly delayMsP99: number;
  readonly delayMsMax: number;
}

/**
 * Builds the node's status with one flat table of counters. The protocol's counters keep their
 * names and take precedence.
 */
export function buildStatus(id: string, components: ComponentStats): FullStatus {
  const { protocol, loop, wal, peers, resp } = components;
  const { role, term, leader, members, commitIndex, appliedIndex } = protocol;
  const counters = {
    ...prefixed('loop', loop),
    ...prefixed('wal', wal),
    ...prefixed('peers', peers),
    ...prefixed('resp', resp),
    eventLoopDelayMsP99: rounded(components.delayMsP99),
    eventLoopDelayMsMax: rounded(components.delayMsMax),
    rssBytes: process.memoryUsage.rss(),
    ...components.counters,
  };
  return {
    id,
    role,
    term,
    commitIndex,
    appliedIndex,
    counters,
    ...(leader === undefined ? {} : { leader }),
    ...(members === undefined ? {} : { members }),
  };
}

/** The server's counters that can decrease. All others are monotonic. */
export const gauges: ReadonlySet<string> = new Set([
  'loopMaxTurnInputs',
  'loopOpenRequests',
  'loopHeldEffects',
  'walWaitingBytes',
  'walWaitingPersists',
  'walMaxBatchPersists',
  'walSegments',
  'peersConnected',
  'peersInbound',
  'respClients',
  'respHeldBytes',
  'eventLoopDelayMsP99',
  'eventLoopDelayMsMax',
  'rssBytes',
]);

/** Formats the status like Redis's INFO: sections of `name:value` lines. */
export function formatInfo(config: HostConfig, status: FullStatus | null): string {
  const server = {
    server: 'dtest',
    protocol: config.protocol,
    node: config.place.id,
    process_id: process.pid,
  };
  const replication =
    status === null
      ? { role: 'recovering' }
      : {
          // Redis clients expect one of these two words.
          role: status.role === 'leader' ? 'master' : 'slave',
          state: status.role,
          term: status.term,
          leader: status.leader ?? '',
          ...(status.members === undefined ? {} : { members: status.members.join(',') }),
          commit_index: status.commitIndex,
          applied_index: status.appliedIndex,
        };
  return [
    section('Server', server),
    section('Replication', replication),
    section('Stats', status?.counters ?? {}),
  ].join('\r\n');
}

function section(title: string, fields: Readonly<Record<string, string | number>>): string {
  const lines = Object.entries(fields).map(([name, value]) => `${name}:${value}\r\n`);
  return `# ${title}\r\n${lines.join('')}`;
}

function prefixed(prefix: string, stats: object): Readonly<Record<string, number>> {
  const named = Object.entries(stats) as readonly [string, number][];
  return Object.fromEntries(
    named.map(([name, value]) => [
      `${prefix}${name.charAt(0).toUpperCase()}${name.slice(1)}`,
      value,
    ]),
  );
}

function rounded(value: number): number {
  return Number.isFinite(value) ? Math.round(value * 1000) / 1000 : 0;
}
