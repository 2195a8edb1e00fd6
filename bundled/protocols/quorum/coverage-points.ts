import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { QuorumState } from './state.ts';

/** Coverage points: rare states in which quorum registers have had bugs. */
export const quorumCoveragePoints: readonly CoveragePoint<QuorumState>[] = [
  ...defineCoveragePoints<QuorumState>({
    'read written back': ({ counters }) => counters.writeBacks > 0,
    'request repeated': ({ counters }) => counters.resends > 0,
    'log compacted': ({ counters }) => counters.snapshotsTaken > 0,
  }),
  ...defineKillPoints<QuorumState>({
    storing: ({ operations }) => [...operations.values()].some(({ phase }) => phase === 'storing'),
    'with cells unsynced': ({ persists, durable }) => persists > durable,
  }),
];
