import { partFlag, preloadFlag, encodeTag } from '../../../../results/op-log/codes.ts';
import type { GeneratorClient } from './adapter.ts';

/** A client and its current operation. */
export interface Slot {
  readonly index: number;
  client: GeneratorClient;
  /** Index of the target node, modulo the number of nodes. */
  target: number;
  /** Journal tags of the operation and of its in-flight part. They are equal if it has no parts. */
  tag: number;
  partTag: number;
  key: number;
  /** The number of the value that is written; -1 for none. */
  value: number;
  /** -1 if the operation is due immediately. */
  dueNs: number;
  partsLeft: number;
  /** The results of a scan in one request, by key, until they are recorded. */
  scanned: readonly number[] | null;
  isBusy: boolean;
  sentNs: number;
  /** Consecutive failures. */
  failures: number;
}

/** Creates the state of a client that has no operation in flight. */
export function createIdleSlot(index: number, target: number, client: GeneratorClient): Slot {
  return {
    index,
    client,
    target,
    tag: 0,
    partTag: 0,
    key: 0,
    value: -1,
    dueNs: -1,
    partsLeft: 0,
    scanned: null,
    isBusy: false,
    sentNs: 0,
    failures: 0,
  };
}

/** The tags that start journal records. */
export const tags = {
  read: encodeTag('read'),
  write: encodeTag('write'),
  insert: encodeTag('insert'),
  scan: encodeTag('scan'),
  modify: encodeTag('modify'),
  readPart: encodeTag('read', partFlag),
  writePart: encodeTag('write', partFlag),
  preload: encodeTag('write', preloadFlag),
};
