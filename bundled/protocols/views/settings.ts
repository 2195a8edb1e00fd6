import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import { logLimitSettings } from '../settings.ts';

/** User-configurable settings of stores on the view-based log. */
export const viewSettings = [
  integerSetting('heartbeatMs', {
    summary: 'Heartbeat interval, in milliseconds.',
    default: 50,
    swarm: [20, 50],
  }),
  integerSetting('electionMs', {
    summary:
      'Milliseconds of silence after which a node is removed from the view, or a new view manager is elected.',
    default: 300,
    swarm: [150, 300, 600],
  }),
  integerSetting('maxBatch', {
    summary: 'Maximum number of log entries per message.',
    default: 256,
    swarm: [1, 4],
  }),
  // With a second message in flight, the receiver detects a lost first one immediately.
  integerSetting('maxInflight', {
    summary: 'Maximum number of in-flight messages with log entries per receiver.',
    default: 2,
  }),
  integerSetting('keepEntries', {
    summary: 'Log entries kept in memory after compaction, for slightly lagging nodes.',
    default: 1000,
    least: 0,
    extremes: [0, 1],
  }),
  integerSetting('snapshotChunk', {
    summary: 'Maximum size of a snapshot chunk, in bytes.',
    default: 64 * 1024,
    extremes: [100],
  }),
  ...logLimitSettings,
] as const;

/** Offered only by topologies in which the primary is the decider. */
export const replicationSetting = oneOf('replication', {
  summary:
    'When the primary acknowledges a write. sync: once all backups have it. async: once it is durable locally, so writes may be lost.',
  values: ['sync', 'async'],
  default: 'sync',
});

/** Offered only by chain replication. */
export const queriesSetting = oneOf('queries', {
  summary:
    'Which nodes decide what a read returns. tail: only the tail. any: every node (CRAQ), which queries the tail for dirty keys and assumes bounded clock drift.',
  values: ['tail', 'any'],
  default: 'tail',
  swarm: ['tail', 'any'],
});

export const allViewSettings = [...viewSettings, replicationSetting, queriesSetting] as const;

export type ViewSettings = ValuesOf<typeof allViewSettings>;
