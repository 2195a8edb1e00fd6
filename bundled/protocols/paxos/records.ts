import type { Command } from '../consensus.ts';
import { type Ballot, higherBallot, isSameBallot } from './ballot.ts';
import type { BallotValue } from './messages.ts';
import { type SlotLog, entryAt, lastSlot, setEntry } from './slot-log.ts';

/**
 * A WAL record: one change to an acceptor's stable storage (Paxos Made Simple §2.5). `chosen` is
 * included so that a restarted node knows most of its chosen prefix.
 */
export type PaxosRecord =
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  /** Values accepted from slot `from` on. This also promises the ballot. */
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly from: number;
      readonly commands: readonly Command[];
      readonly chosen: number;
    }
  /** Chosen values from slot `from` on, which extend the chosen prefix without a gap. */
  | { readonly kind: 'learn'; readonly from: number; readonly values: readonly BallotValue[] };

/** The persistent part of a node's state. */
export interface DurableState {
  promised: Ballot;
  readonly log: SlotLog;
  /** Every slot up to this one is chosen, and its entry holds the chosen value. */
  chosen: number;
}

/** Applies a record to the state. Used both for live changes and for recovery. */
export function applyRecord(state: DurableState, record: PaxosRecord): void {
  switch (record.kind) {
    case 'promise':
      state.promised = higherBallot(state.promised, record.ballot);
      return;
    case 'accept':
      acceptValues(state, record);
      return;
    case 'learn':
      learnValues(state, record);
      return;
    default:
      throw new Error(
        `expected a promise, an accept or a learn record, got ${JSON.stringify(record)}; ` +
          'the data directory may belong to another protocol',
      );
  }
}

/**
 * Returns the log records that recreate the promised ballot and all chosen and accepted values
 * after the snapshot, for use in compaction.
 */
export function createRecords({ promised, log, chosen }: DurableState): PaxosRecord[] {
  const records: PaxosRecord[] = [{ kind: 'promise', ballot: promised }];
  if (chosen > log.base) {
    const from = log.base + 1;
    records.push({ kind: 'learn', from, values: chosenValues(log, from, chosen) });
  }
  for (let slot = chosen + 1; slot <= lastSlot(log);) {
    const run = acceptedRun(log, slot);
    if (run.commands.length > 0) records.push({ kind: 'accept', ...run, from: slot, chosen });
    slot += Math.max(run.commands.length, 1);
  }
  return records;
}

/** Returns the values of a range of chosen slots, all of which must have entries. */
export function chosenValues(log: SlotLog, from: number, through: number): BallotValue[] {
  const values: BallotValue[] = [];
  for (let slot = from; slot <= through; slot++) {
    const entry = entryAt(log, slot);
    if (entry === undefined) throw new Error(`expected chosen slot ${slot} to have an entry`);
    values.push([entry.ballot.round, entry.ballot.node, entry.command]);
  }
  return values;
}

function acceptValues(
  state: DurableState,
  { ballot, from, commands, chosen }: PaxosRecord & { readonly kind: 'accept' },
): void {
  state.promised = higherBallot(state.promised, ballot);
  state.chosen = Math.max(state.chosen, chosen);
  let slot = from;
  for (const command of commands) {
    // A chosen slot already has its value, and may be compacted.
    if (slot > state.chosen) setEntry(state.log, slot, { ballot, command });
    slot += 1;
  }
}

/**
 * The value was chosen at or below its ballot, so a local acceptance in a higher ballot has the
 * same value. Keep the higher ballot, which other nodes may rely on.
 */
function learnValues(
  state: DurableState,
  { from, values }: PaxosRecord & { readonly kind: 'learn' },
): void {
  let slot = from;
  for (const [round, node, command] of values) {
    if (slot > state.chosen) {
      const local = entryAt(state.log, slot);
      const learned: Ballot = { round, node };
      const ballot = local === undefined ? learned : higherBallot(local.ballot, learned);
      setEntry(state.log, slot, { ballot, command });
      state.chosen = slot;
    }
    slot += 1;
  }
}

/**
 * Returns the consecutive slots from `from` on that were accepted in one ballot. It is empty at a
 * gap.
 */
function acceptedRun(log: SlotLog, from: number): { ballot: Ballot; commands: Command[] } {
  const commands: Command[] = [];
  const ballot = entryAt(log, from)?.ballot;
  if (ballot === undefined) return { ballot: { round: 0, node: '' }, commands };
  for (let slot = from; ; slot++) {
    const entry = entryAt(log, slot);
    if (entry === undefined || !isSameBallot(entry.ballot, ballot)) return { ballot, commands };
    commands.push(entry.command);
  }
}
