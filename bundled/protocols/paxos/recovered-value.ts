import type { Command } from '../consensus.ts';
import { compareBallots } from './ballot.ts';
import { type SlotLog, entryAt } from './slot-log.ts';
import type { PaxosState } from './state.ts';

/**
 * Returns the value with the highest ballot among the promises and the local log, or a no-op (P2c
 * in §2.2).
 */
export function chooseRecoveredValue(state: PaxosState, reports: SlotLog, slot: number): Command {
  const local = entryAt(state.log, slot);
  const reported = entryAt(reports, slot);
  if (local === undefined && reported === undefined) {
    state.counters.noops += 1;
    return null;
  }
  state.counters.recovered += 1;
  if (local === undefined || reported === undefined) return (local ?? reported)?.command;
  return compareBallots(local.ballot, reported.ballot) >= 0 ? local.command : reported.command;
}
