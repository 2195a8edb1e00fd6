// What the labels of a state summary mean. The bundled protocols choose their labels from these
// words. The summary of a custom protocol has the names of its fields, which often begin with them too.
import type { StateSummary } from './state-summary.ts';

/** The label of the position at which a node's log ends. */
export const lastIndexLabel = 'last index';

export function hasLog(state: StateSummary): boolean {
  return lastIndexLabel in state;
}

/** Whether the field is an entry of the log, such as `#7`. */
export function isLogEntry(label: string): boolean {
  return label.startsWith('#');
}

/** Whether the field is a key of the node's own state machine, which a log can restore. */
export function isMachineKey(label: string): boolean {
  return label.startsWith('key');
}

/** Whether the field is a key or a transaction, also that of a shard. */
export function isKeyedData(label: string): boolean {
  return /\bkey\b|transaction/u.test(label);
}

/** Whether the field records clients' requests or their results. */
export function isRequestRecord(label: string): boolean {
  return isLogEntry(label) || beginsWithAny(label, ['session', 'outcomes']);
}

/** Whether the field holds data or the log, as opposed to the state of the protocol. */
export function isContent(label: string): boolean {
  return isLogEntry(label) || isKeyedData(label) || label.startsWith(lastIndexLabel);
}

const progressLabels = [lastIndexLabel, 'committed', 'chosen'];
const shardData = /^shard \d+ (?:key|record|trans)/u;

/** Whether ordinary requests change the field. */
export function changesWithRequests(label: string): boolean {
  return (
    isRequestRecord(label) ||
    isMachineKey(label) ||
    beginsWithAny(label, progressLabels) ||
    shardData.test(label)
  );
}

const rebuiltFromLog = ['committed', 'chosen', 'session', 'shard', 'outcomes'];
const rebuiltFromPeers = [
  'role',
  'votes counted',
  'place',
  'predecessor',
  'successors',
  'contacts',
  'backends',
];

/** Whether a node rebuilds the field after a restart, and so has not lost it. */
export function isRebuilt(label: string): boolean {
  return beginsWithAny(label, rebuiltFromLog) || beginsWithAny(label, rebuiltFromPeers);
}

function beginsWithAny(label: string, words: readonly string[]): boolean {
  return words.some((word) => label.startsWith(word));
}
