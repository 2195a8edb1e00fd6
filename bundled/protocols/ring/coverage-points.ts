import {
  type CoveragePoint,
  defineKillPoints,
  defineCoveragePoints,
} from '../../../core/protocol/coverage-point.ts';
import type { RingState } from './state.ts';

/** Coverage points: rare states during rebalancing. */
export const ringCoveragePoints: readonly CoveragePoint<RingState>[] = [
  ...defineCoveragePoints<RingState>({
    'slot taken over': ({ counters }) => counters.slotsTaken > 0,
    'request waited for its slot': ({ counters }) => counters.retries > 0,
    'request repeated': ({ counters }) => counters.resends > 0,
  }),
  ...defineKillPoints<RingState>({
    'giving a slot away': ({ slots }) => slots.some(({ heir }) => heir !== null),
  }),
];
