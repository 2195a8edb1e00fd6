import { oneOf, integerSetting } from '../../core/options/setting-kinds.ts';
import { membersSetting } from './members.ts';

/** Also available as the flag `--reads`. */
export const readsSetting = oneOf('reads', {
  summary:
    'Read mode: index confirms with a majority, lease assumes bounded clock drift, local may be stale.',
  values: ['index', 'lease', 'local'],
  default: 'index',
  swarm: ['index', 'lease'],
});

/** Settings of every bundled store. */
export const storeSettings = [
  integerSetting('snapshotEntries', {
    summary: 'Number of log entries between snapshots.',
    default: 100_000,
    swarm: [10, 100, 1000],
    extremes: [1, 2, 5],
  }),
  integerSetting('maxPending', {
    summary: 'Number of pending requests at which a node rejects new ones.',
    default: 8192,
    extremes: [2, 4],
  }),
] as const;

/** The timeout and the retry interval of requests between nodes. */
export const resendSettings = [
  integerSetting('requestTimeoutMs', {
    summary: 'Request timeout in milliseconds.',
    default: 2000,
    swarm: [500, 2000, 10_000],
  }),
  integerSetting('resendMs', {
    summary: 'Milliseconds before an unanswered request is resent.',
    default: 100,
    swarm: [20, 500],
  }),
] as const;

export const maxReadsOptions = {
  summary: 'Number of pending reads at which new reads are rejected.',
  extremes: [1, 3],
};

/** The limits of a leader that replicates a log in order. */
export const logLimitSettings = [
  integerSetting('maxBatchBytes', {
    summary: 'Approximate maximum bytes of commands per message. A single entry may be larger.',
    default: 256 * 1024,
    extremes: [50, 300],
  }),
  integerSetting('maxUncommitted', {
    summary: 'Number of uncommitted entries at which proposals are rejected.',
    default: 20_000,
    extremes: [3, 8],
  }),
  integerSetting('maxReads', { ...maxReadsOptions, default: 20_000 }),
] as const;

/** Settings shared by all consensus protocols. */
export const consensusSettings = [
  readsSetting,
  membersSetting,
  integerSetting('heartbeatMs', {
    summary: 'Heartbeat interval, in milliseconds.',
    default: 50,
    swarm: [20, 50],
  }),
  // Followers reject candidates for this long after hearing from a leader. It also bounds leases.
  integerSetting('electionMs', {
    summary: 'Minimum election timeout, in milliseconds.',
    default: 300,
    swarm: [150, 300, 600],
    wideSwarm: [100, 150, 150, 600],
  }),
  integerSetting('maxBatch', {
    summary: 'Maximum number of log entries per message.',
    default: 256,
    swarm: [1, 4],
  }),
  integerSetting('maxReadRounds', {
    summary: 'Number of in-flight heartbeat rounds at which new reads wait to share the next.',
    default: 1,
  }),
  integerSetting('snapshotChunk', {
    summary: 'Maximum size of a snapshot chunk, in bytes.',
    default: 64 * 1024,
    wideSwarm: [100, 1000],
    extremes: [100],
  }),
] as const;
