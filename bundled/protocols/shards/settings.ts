import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import { type ValuesOf } from '../../../core/options/settings.ts';
import { raftSettings } from '../raft/settings.ts';
import { replicaSettings } from '../replica/settings.ts';

const transactionSettings = [
  integerSetting('shards', {
    summary: 'Number of shards, each replicated by a separate Raft group.',
    default: 3,
    most: 64,
    swarm: [2, 3, 5],
  }),
  oneOf('isolation', {
    summary:
      'Isolation level of cross-shard transactions: strict-serializable, or snapshot, which allows write skew.',
    values: ['strict-serializable', 'snapshot'],
    default: 'strict-serializable',
  }),
  integerSetting('recoverMs', {
    summary: 'Milliseconds before a shard starts to recover an in-doubt transaction.',
    default: 1000,
    swarm: [500, 1000, 3000],
    wideSwarm: [200, 1000, 3000],
  }),
  integerSetting('resendMs', {
    summary: 'Milliseconds before an unanswered request is resent.',
    default: 100,
    swarm: [20, 500],
  }),
] as const;

/**
 * Not configurable here: membership is fixed, forwarding is always on because no node leads all
 * shards, and one transaction may need any number of reads at once.
 */
const fixedSettings: ReadonlySet<string> = new Set(['members', 'forward', 'maxReads']);

/** User-configurable settings of the sharded store. */
export const shardsSettings = [
  ...transactionSettings,
  ...[...replicaSettings, ...raftSettings].filter(({ name }) => !fixedSettings.has(name)),
];

export const coordinatorSettings = [...transactionSettings, ...replicaSettings] as const;

export type CoordinatorSettings = ValuesOf<typeof coordinatorSettings>;
