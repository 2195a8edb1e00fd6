import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { RaftState } from './state.ts';

/** Rare states in which Raft implementations have had bugs. */
export const raftCoveragePoints: readonly CoveragePoint<RaftState>[] = [
  ...defineCoveragePoints<RaftState>({
    'election lost': ({ counters }) => counters.elections > counters.electionsWon,
    'leader deposed': ({ counters }) => counters.stepDowns > 0,
    'leader again': ({ counters }) => counters.electionsWon > 1,
    'log truncated': ({ counters }) => counters.truncations > 0,
    'log compacted': ({ counters }) => counters.compactions > 0,
    'snapshot installed': ({ counters }) => counters.snapshotsInstalled > 0,
    'members changed': ({ counters }) => counters.memberChanges > 0,
    'leadership handed over': ({ counters }) => counters.handovers > 0,
    'read by lease': ({ counters }) => counters.leaseReads > 0,
  }),
  ...defineKillPoints<RaftState>({
    leading: ({ role }) => role === 'leader',
    'as a candidate': ({ role }) => role === 'candidate',
    'with a vote unsynced': ({ disk }) => disk.hardNumber > disk.synced,
    'with entries unsynced': ({ disk }) => disk.pending.length > 0,
    'changing members': ({ log }) => log.configurations.length > 1,
    'handing over': ({ leading }) => leading?.handover !== undefined,
    'taking a snapshot': ({ incoming }) => incoming !== undefined,
  }),
];
