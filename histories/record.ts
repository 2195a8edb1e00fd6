import type { JsonObject } from '../core/json.ts';
import type { SourceLocation } from './bad-input.ts';

/** One record of a file, before its fields are interpreted. */
export interface HistoryRecord {
  readonly fields: JsonObject;
  readonly where: SourceLocation;
  /** The original text, for error messages. */
  readonly text: string;
}

/** The layout of a file is inferred from this many records. */
export const sampleRecords = 1_000;

/** A shorter history is usually handwritten, and its anomalies are intended. */
export const minRecordedOperations = 20;

/** Creates an iterable when it is first iterated. This is cheaper than an additional generator. */
export function lazily<Item>(make: () => Iterable<Item>): Iterable<Item> {
  return { [Symbol.iterator]: () => make()[Symbol.iterator]() };
}
