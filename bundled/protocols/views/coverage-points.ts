import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { ViewState } from './state.ts';

/** Coverage points: rare states in which view-based replication has had bugs. */
export const viewCoveragePoints: readonly CoveragePoint<ViewState>[] = [
  ...defineCoveragePoints<ViewState>({
    'view entered': ({ counters }) => counters.viewsEntered > 0,
    'log truncated': ({ counters }) => counters.truncations > 0,
    'log compacted': ({ counters }) => counters.compactions > 0,
    'snapshot installed': ({ counters }) => counters.snapshotsInstalled > 0,
  }),
  ...defineKillPoints<ViewState>({
    'as the first member': ({ self, view }) => view.members[0] === self,
    'with entries unsynced': ({ disk }) => disk.pending.length > 0,
    'taking a snapshot': ({ incoming }) => incoming !== undefined,
  }),
];
