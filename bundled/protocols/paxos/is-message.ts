import { isObject } from '../../../core/json.ts';
import { isNodeIdList } from './membership.ts';
import type { PaxosMessage } from './messages.ts';
import { batchLimit } from './settings.ts';

/** Unreachable in practice, and small enough that its successor is exact as a double. */
const maxSlot = 2 ** 50;

/** A snapshot must fit in one string. */
const maxSnapshotLength = 2 ** 29 - 24;

type Fields = Readonly<Record<string, unknown>>;
type Validator = (fields: Fields) => boolean;

/**
 * Validators for the type and range of every field, so that an accepted message is safe to pass to
 * `step`. Commands are opaque and not checked.
 */
const validators: Readonly<Record<PaxosMessage['kind'], Validator>> = {
  probe: (it) => isBallot(it.ballot) && isSlot(it.from),
  probed: (it) =>
    isBallot(it.ballot) && typeof it.granted === 'boolean' && isBallot(it.promised, 0),
  behind: (it) => isBallot(it.ballot) && isSlot(it.chosen),
  prepare: (it) => isBallot(it.ballot) && isSlot(it.from) && isBallot(it.released, 0),
  promise: (it) =>
    isBallot(it.ballot) &&
    isSlot(it.from) &&
    isIntegerBetween(it.next, 0, maxSlot) &&
    (it.next === 0 || (it.next > it.from && it.next <= it.from + batchLimit)) &&
    (it.goesOn === false || (it.goesOn === true && it.next > 0)) &&
    areReports(it.reports, it.from),
  accept: (it) =>
    isBallot(it.ballot) &&
    isSlot(it.from) &&
    isBoundedArray(it.commands) &&
    it.commands.length > 0 &&
    isIntegerBetween(it.chosen, 0, maxSlot),
  accepted: (it) => isBallot(it.ballot) && isSlot(it.from),
  reject: (it) => isBallot(it.ballot) && isBallot(it.promised),
  heartbeat: (it) =>
    isBallot(it.ballot) &&
    isIntegerBetween(it.round, 1, maxSlot) &&
    isIntegerBetween(it.chosen, 0, maxSlot),
  heard: (it) =>
    isBallot(it.ballot) &&
    isIntegerBetween(it.round, 1, maxSlot) &&
    isIntegerBetween(it.chosen, 0, maxSlot),
  'take-over': (it) => isBallot(it.ballot) && isIntegerBetween(it.chosen, 0, maxSlot),
  knows: (it) => isSlot(it.chosen),
  'catch-up': (it) =>
    isSlot(it.from) &&
    isIntegerBetween(it.index, 0, maxSlot) &&
    isIntegerBetween(it.offset, 0, maxSnapshotLength),
  chosen: (it) =>
    isSlot(it.from) &&
    typeof it.goesOn === 'boolean' &&
    isBoundedArray(it.values) &&
    it.values.every(isBallotValue),
  snapshot: (it) =>
    isSlot(it.index) &&
    isIntegerBetween(it.total, 0, maxSnapshotLength) &&
    isIntegerBetween(it.offset, 0, it.total) &&
    typeof it.bytes === 'string' &&
    it.offset + it.bytes.length <= it.total &&
    (it.bytes !== '' || it.total === 0) &&
    isBoundedArray(it.members) &&
    areChosenMembers(it.members, it.index),
};

/** Returns whether an untrusted value is a valid Paxos message. */
export function isPaxosMessage(value: unknown): value is PaxosMessage {
  if (!isObject(value)) return false;
  const { kind } = value;
  return typeof kind === 'string' && isKind(kind) && validators[kind](value);
}

function isKind(kind: string): kind is PaxosMessage['kind'] {
  return Object.hasOwn(validators, kind);
}

function isIntegerBetween(value: unknown, low: number, high: number): value is number {
  return Number.isSafeInteger(value) && Number(value) >= low && Number(value) <= high;
}

function isSlot(value: unknown): value is number {
  return isIntegerBetween(value, 1, maxSlot);
}

function isBoundedArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.length <= batchLimit;
}

/** Round 0 is allowed only where a field can mean "no ballot". */
function isBallot(value: unknown, lowestRound = 1): boolean {
  return isObject(value) && isBallotParts(value.round, value.node, lowestRound);
}

function isBallotParts(round: unknown, node: unknown, lowestRound: number): boolean {
  return (
    isIntegerBetween(round, lowestRound, maxSlot) && typeof node === 'string' && node.length <= 255
  );
}

function isBallotValue(value: unknown): boolean {
  return Array.isArray(value) && value.length === 3 && isBallotParts(value[0], value[1], 1);
}

/** Slots must increase and not exceed the snapshot's index. */
function areChosenMembers(value: readonly unknown[], through: number): boolean {
  let lowest = 0;
  for (const each of value) {
    if (!isObject(each) || !isIntegerBetween(each.slot, lowest, through)) return false;
    if (!isNodeIdList(each.members)) return false;
    lowest = each.slot + 1;
  }
  return value.length > 0;
}

/** Slots must increase and lie within one page of `from`, which bounds the gaps between them. */
function areReports(value: unknown, from: number): boolean {
  if (!isBoundedArray(value)) return false;
  let lowest = from;
  for (const report of value) {
    if (!Array.isArray(report) || report.length !== 4) return false;
    const slot: unknown = report[0];
    if (!isIntegerBetween(slot, lowest, from + batchLimit - 1)) return false;
    if (!isBallotParts(report[1], report[2], 1)) return false;
    lowest = slot + 1;
  }
  return true;
}
