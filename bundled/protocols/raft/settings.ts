import { fraction, onOrOff, integerSetting } from '../../../core/options/setting-kinds.ts';
import { type Settings, type ValuesOf, readSettings } from '../../../core/options/settings.ts';
import { consensusSettings, logLimitSettings } from '../settings.ts';

/** The user-visible settings of Raft, including those shared by all consensus protocols. */
export const raftSettings = [
  ...consensusSettings,
  // §5.2: randomized timeouts make split votes rare.
  integerSetting('electionSpreadMs', {
    summary: 'Maximum random addition to electionMs, in milliseconds.',
    default: { setting: 'electionMs', times: 1 },
    least: 0,
    swarm: [20, 150],
  }),
  onOrOff('preVote', {
    summary: 'Whether a node asks if it could win before it starts an election.',
    default: 'on',
    swarm: ['on', 'off'],
  }),
  // Never turned off by swarm testing, because leases rely on it (§6.2).
  onOrOff('checkQuorum', {
    summary:
      'Whether a leader that hears from no majority steps down, and a node that has a leader ignores votes and pre-votes. If it is off, a node that rejoins can depose the leader despite preVote.',
    default: 'on',
  }),
  integerSetting('keepEntries', {
    summary: 'Log entries kept in memory after compaction, for slightly lagging nodes.',
    default: 1000,
    least: 0,
    wideSwarm: [1, 10, 1000],
    extremes: [0, 1],
  }),
  integerSetting('maxInflight', {
    summary: 'Maximum number of in-flight append messages per follower.',
    default: 2,
    swarm: [1, 16],
  }),
  ...logLimitSettings,
] as const;

/** Internal limits that suit every cluster. Only tests change them. */
const raftBounds = [
  fraction('clockDrift', {
    summary: 'Maximum clock drift that leases tolerate, as a fraction.',
    default: 0.1,
  }),
] as const;

const all = [...raftSettings, ...raftBounds] as const;

export type RaftSettings = ValuesOf<typeof all>;

/** Parses the settings. Throws if a value is malformed or the values are inconsistent. */
export function readRaftSettings(given: Settings): RaftSettings {
  const settings = readSettings(all, given);
  const { heartbeatMs, electionMs, reads, checkQuorum } = settings;
  if (heartbeatMs >= electionMs) {
    const got = `heartbeatMs=${heartbeatMs} and electionMs=${electionMs}`;
    throw new Error(`expected several heartbeats within an election time-out, got ${got}`);
  }
  if (reads === 'lease' && !checkQuorum) {
    throw new Error('expected checkQuorum=on with reads=lease (leases rest on it), got off');
  }
  return settings;
}
