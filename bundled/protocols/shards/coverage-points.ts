import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { ShardMachine } from './shard.ts';
import type { ShardsState } from './state.ts';

/** Coverage points: rare states in which two-phase commit has had bugs. */
export const shardsCoveragePoints: readonly CoveragePoint<ShardsState>[] = [
  ...defineCoveragePoints<ShardsState>({
    'promise left behind': ({ counters }) => counters.partsRecovered > 0,
    'commit asked for twice': ({ counters }) => counters.doubts > 0,
  }),
  ...defineKillPoints<ShardsState>({
    'before it decided': ({ operations }) =>
      [...operations.values()].some(({ attempt }) => attempt?.isDeciding === false),
    'as it decided': ({ operations }) =>
      [...operations.values()].some(({ attempt }) => attempt?.isDeciding === true),
    'before all had heard': ({ resolutions }) => resolutions.size > 0,
    'with a promise given': ({ groups }) =>
      groups.some(({ replica }) => (replica.machine as ShardMachine).prepared.size > 0),
  }),
];
