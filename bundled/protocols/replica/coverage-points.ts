import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { ReplicaState } from './state.ts';

/** Rare states of the replica layer in which bugs tend to hide. */
export const replicaCoveragePoints: readonly CoveragePoint<ReplicaState<unknown>>[] = [
  ...defineCoveragePoints<ReplicaState<unknown>>({
    'proposal lost': ({ counters }) => counters.proposalsLost > 0,
    'request forwarded twice': ({ counters }) => counters.forwardsResent > 0,
  }),
  ...defineKillPoints<ReplicaState<unknown>>({
    'with a request forwarded': ({ forwarded }) => forwarded.size > 0,
  }),
];
