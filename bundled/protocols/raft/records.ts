import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusOptions, ConsensusSnapshot } from '../consensus.ts';
import type { Configuration } from './membership.ts';
import {
  type Entry,
  type RaftLog,
  appendAt,
  emptyLog,
  entriesBetween,
  lastIndexOf,
} from './log.ts';
import type { RaftState } from './state.ts';

/**
 * A WAL record. Term and vote share one record, so that a crash cannot pair a new term with an old
 * vote. Entries replace any existing ones at or after their index. Every prefix of the records is a
 * valid state.
 */
export type RaftRecord =
  | { readonly kind: 'hard'; readonly term: number; readonly vote: NodeId | null }
  | { readonly kind: 'entries'; readonly index: number; readonly entries: readonly Entry[] };

/**
 * Returns the records to persist: term and vote if `hard` is set, and the entries from index `from`
 * on.
 */
export function createRecords(
  state: RaftState,
  { hard, from }: { readonly hard: boolean; readonly from: number },
): RaftRecord[] {
  const { term, vote, log } = state;
  const records: RaftRecord[] = [];
  if (hard) records.push({ kind: 'hard', term, vote });
  const last = lastIndexOf(log);
  if (from <= last) {
    records.push({ kind: 'entries', index: from, entries: entriesBetween(log, from, last) });
  }
  return records;
}

export interface RecoveredState {
  readonly term: number;
  readonly vote: NodeId | null;
  readonly log: RaftLog;
}

/**
 * Rebuilds the persistent state from disk. `first` is the configuration to use if the disk has
 * none. Throws on records that Raft cannot have written.
 */
export function recover(
  durable: ConsensusOptions['durable'],
  first: Configuration,
): RecoveredState {
  const { snapshot, records } = durable;
  const base =
    snapshot === undefined ? { term: 0, configuration: first } : parseSnapshotMeta(snapshot);
  const log = emptyLog(snapshot?.index ?? 0, base.term, base.configuration);
  let { term } = base;
  let vote: NodeId | null = null;
  for (const each of records) {
    const record = each as RaftRecord | { readonly kind?: undefined };
    if (record.kind === 'hard') ({ term, vote } = record);
    else if (record.kind === 'entries') appendAt(log, record.index, record.entries);
    else throw new Error(`expected a record of Raft's, got ${JSON.stringify(each)}`);
  }
  return { term, vote, log };
}

/** The log metadata that a snapshot must preserve. */
export interface SnapshotMeta {
  /** The term of the last included entry. */
  readonly term: number;
  /** The configuration that is active after that entry. */
  readonly configuration: Configuration;
}

/** Returns the term and configuration stored in a Raft snapshot. Throws if they are missing. */
export function parseSnapshotMeta({ meta }: ConsensusSnapshot): SnapshotMeta {
  const { term, configuration } = (meta ?? {}) as Partial<Record<keyof SnapshotMeta, unknown>>;
  if (typeof term === 'number' && typeof configuration === 'object') return meta as SnapshotMeta;
  const got = JSON.stringify(meta);
  throw new Error(
    `expected a snapshot's meta to hold a term and a configuration, got ${got}; is it of another protocol?`,
  );
}
