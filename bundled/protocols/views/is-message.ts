import { isObject } from '../fields.ts';
import { isRaftMessage } from '../raft/is-message.ts';
import type { ViewMessage } from './messages.ts';

type Check = (value: unknown) => boolean;

// Larger than any real counter, and small enough that sums of a few stay exact.
const maxCounter = 2 ** 48;
/** A snapshot must fit in one string. */
const maxSnapshotLength = 2 ** 29 - 32;

const isNatural: Check = (value) =>
  Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= maxCounter;
const isPositive: Check = (value) => isNatural(value) && value !== 0;
const isBoolean: Check = (value) => typeof value === 'boolean';
const isText: Check = (value) => typeof value === 'string';
const areNames: Check = (value) => Array.isArray(value) && value.every(isText);

/** The exact fields of each message kind, apart from `kind`. */
const fields: { readonly [Kind in ViewMessage['kind']]: Readonly<Record<string, Check>> } = {
  register: { message: isRaftMessage },
  report: {
    view: isNatural,
    startedIn: isNatural,
    isSettled: isBoolean,
    silent: areNames,
    ready: areNames,
  },
  feed: {
    view: isPositive,
    previousIndex: isNatural,
    previousView: isNatural,
    entries: Array.isArray,
    floorIndex: isNatural,
  },
  held: { view: isPositive, index: isNatural },
  differs: {
    view: isPositive,
    previousIndex: isPositive,
    hintIndex: isNatural,
    hintView: isNatural,
  },
  decided: { view: isPositive, index: isNatural },
  ask: { view: isPositive, round: isPositive },
  confirm: { view: isPositive, round: isPositive, index: isNatural },
  snapshot: {
    view: isPositive,
    index: isPositive,
    indexView: isPositive,
    size: isNatural,
    offset: isNatural,
    chunk: isText,
  },
  'snapshot-reply': { view: isPositive, index: isPositive, offset: isNatural },
};

/** Checks that an untrusted value has the structure, types and ranges of a message. */
export function isViewMessage(value: unknown): value is ViewMessage {
  if (!isObject(value) || typeof value.kind !== 'string') return false;
  if (!Object.hasOwn(fields, value.kind)) return false;
  const checks = fields[value.kind as ViewMessage['kind']];
  for (const name in checks) if (checks[name]?.(value[name]) !== true) return false;
  return isCoherent(value as unknown as ViewMessage);
}

/** Checks the constraints between the fields of a message. */
function isCoherent(message: ViewMessage): boolean {
  switch (message.kind) {
    case 'feed':
      return areEntries(message.entries, message.previousView, message.view);
    case 'snapshot':
      return (
        message.indexView <= message.view &&
        message.size <= maxSnapshotLength &&
        message.offset + message.chunk.length <= message.size &&
        (message.chunk.length > 0 || message.size === 0)
      );
    case 'differs':
      return message.hintIndex <= message.previousIndex;
    default:
      return true;
  }
}

/** Entry views never decrease along a log, and never exceed the sender's view. */
function areEntries(entries: readonly unknown[], previousView: number, view: number): boolean {
  let minView = previousView;
  for (const entry of entries) {
    if (!isObject(entry) || !isPositive(entry.view) || !('command' in entry)) return false;
    if ((entry.view as number) < minView) return false;
    minView = entry.view as number;
  }
  return minView <= view;
}
