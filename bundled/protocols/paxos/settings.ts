import { integerSetting } from '../../../core/options/setting-kinds.ts';
import { type Settings, type ValuesOf, readSettings } from '../../../core/options/settings.ts';
import { consensusSettings, maxReadsOptions } from '../settings.ts';

/** The maximum number of slots per message that `isMessage` accepts, regardless of `maxBatch`. */
export const batchLimit = 65_536;

/** The user-visible settings of Paxos, including those shared by all consensus protocols. */
export const paxosSettings = [
  ...consensusSettings,
  integerSetting('pipeline', {
    summary: 'Maximum number of in-flight batches. Further proposals are queued.',
    default: 8,
    swarm: [1, 2],
  }),
  // No proposal goes further than this above the chosen prefix. It must be the same on all nodes
  // and never change.
  integerSetting('alpha', {
    summary: 'Number of slots after which a membership change takes effect.',
    default: 1024,
    most: batchLimit,
    swarm: [3, 30],
    extremes: [1, 3],
  }),
  integerSetting('window', {
    summary: 'Number of unchosen slots at which proposals are rejected.',
    default: 8192,
    extremes: [3, 8],
  }),
  integerSetting('maxReads', { ...maxReadsOptions, default: 8192 }),
] as const;

/** Internal limits that suit every cluster. Only tests change them. */
const paxosBounds = [
  integerSetting('resendMs', {
    summary: 'Milliseconds after which an unanswered message is resent.',
    default: { setting: 'heartbeatMs', times: 2 },
  }),
  integerSetting('driftPercent', {
    summary: 'Maximum drift between two clocks, in percent.',
    default: 10,
    most: 50,
  }),
] as const;

const all = [...paxosSettings, ...paxosBounds] as const;

export type PaxosSettings = ValuesOf<typeof all>;

/** Parses the settings. Throws if a value is malformed or the values are inconsistent. */
export function readPaxosSettings(given: Settings): PaxosSettings {
  const settings = readSettings(all, given);
  const { heartbeatMs, electionMs, maxBatch } = settings;
  if (electionMs < 2 * heartbeatMs) {
    const got = `electionMs ${electionMs} with heartbeatMs ${heartbeatMs}`;
    throw new Error(`expected electionMs to be at least twice heartbeatMs, got ${got}`);
  }
  return { ...settings, maxBatch: Math.min(maxBatch, batchLimit) };
}
