import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import { latestConfiguration } from './membership.ts';
import type { PaxosState } from './state.ts';

/** Rare states in which Multi-Paxos implementations have had bugs. */
export const paxosCoveragePoints: readonly CoveragePoint<PaxosState>[] = [
  ...defineCoveragePoints<PaxosState>({
    'ballot rejected': ({ counters }) => counters.rejects > 0,
    'gap filled': ({ counters }) => counters.noops > 0,
    'value recovered': ({ counters }) => counters.recovered > 0,
    'slots caught up': ({ counters }) => counters.catchUps > 0,
    'snapshot installed': ({ counters }) => counters.snapshotsInstalled > 0,
    'members changed': ({ counters }) => counters.memberChanges > 0,
    'leadership handed over': ({ counters }) => counters.handovers > 0,
  }),
  ...defineKillPoints<PaxosState>({
    leading: ({ role }) => role.kind === 'leading',
    preparing: ({ role }) => role.kind === 'preparing',
    'with slots open': ({ role }) => role.kind === 'leading' && role.batches.length > 0,
    'changing members': (state) =>
      latestConfiguration(state).slot > 0 && latestConfiguration(state).from > state.chosen,
    'handing over': ({ role }) => role.kind === 'leading' && role.handover !== undefined,
    'taking a snapshot': ({ incoming }) => incoming !== undefined,
  }),
];
