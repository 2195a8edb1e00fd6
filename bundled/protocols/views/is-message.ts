import {
  type Fields,
  hasFields,
  isBoolean,
  isCounter,
  isObject,
  isPositive,
  isString,
  isStringArray,
} from '../fields.ts';
import { isRaftMessage } from '../raft/is-message.ts';
import type { ViewMessage } from './messages.ts';

/** A snapshot must fit in one string. */
const maxSnapshotLength = 2 ** 29 - 32;

/** The exact fields of each message kind, apart from `kind`. */
const fields: Fields<ViewMessage['kind']> = {
  register: { message: isRaftMessage },
  report: {
    view: isCounter,
    startedIn: isCounter,
    isSettled: isBoolean,
    silent: isStringArray,
    ready: isStringArray,
  },
  feed: {
    view: isPositive,
    previousIndex: isCounter,
    previousView: isCounter,
    entries: Array.isArray,
    floorIndex: isCounter,
  },
  held: { view: isPositive, index: isCounter },
  differs: {
    view: isPositive,
    previousIndex: isPositive,
    hintIndex: isCounter,
    hintView: isCounter,
  },
  decided: { view: isPositive, index: isCounter },
  ask: { view: isPositive, round: isPositive },
  confirm: { view: isPositive, round: isPositive, index: isCounter },
  snapshot: {
    view: isPositive,
    index: isPositive,
    indexView: isPositive,
    size: isCounter,
    offset: isCounter,
    chunk: isString,
  },
  'snapshot-reply': { view: isPositive, index: isPositive, offset: isCounter },
};

/** Checks that an untrusted value has the structure, types and ranges of a message. */
export function isViewMessage(value: unknown): value is ViewMessage {
  return hasFields(value, fields) && isCoherent(value as ViewMessage);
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
    if (entry.view < minView) return false;
    minView = entry.view;
  }
  return minView <= view;
}
