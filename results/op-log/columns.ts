import type { OpName } from '../../core/history/event.ts';
import { type Reason, isError } from '../../core/history/reason.ts';
import { operationNames, partFlag, phaseCodes, phaseNames, preloadFlag } from './codes.ts';

/**
 * The operations of a benchmark round in columnar form: one row per operation, in the order in which
 * each thread recorded them. Times are nanoseconds on the round's clock.
 */
export interface Columns {
  readonly count: number;
  /** The operation code and flags. */
  readonly tag: Uint8Array;
  /** The code of the completion: `ok`, `fail` or `info`. */
  readonly phase: Uint8Array;
  /** The client process. A process is not reused after an `info`. */
  readonly process: Uint32Array;
  readonly key: Uint32Array;
  /** The number of the written value, or -1 for none. */
  readonly value: Float64Array;
  /** The number of the value read: -1 if the key was absent, -2 if no client wrote the value. */
  readonly result: Float64Array;
  readonly dueNs: Float64Array;
  readonly callNs: Float64Array;
  /** The completion time, also for `info`. Infinity if the journal ends first. */
  readonly endNs: Float64Array;
  /** The index of the error message in `words`, or 0 for none. */
  readonly error: Uint16Array;
  readonly words: readonly string[];
  /** The reason for each message in `words`, or undefined if the journal has none. */
  readonly reasons: readonly (Reason | undefined)[];
}

export interface GrowingColumns extends Columns {
  count: number;
  readonly words: string[];
  readonly reasons: (Reason | undefined)[];
}

/** Allocates a table of operations with one typed array per field. */
export function emptyColumns(capacity: number): GrowingColumns {
  return {
    count: 0,
    tag: new Uint8Array(capacity),
    phase: new Uint8Array(capacity),
    process: new Uint32Array(capacity),
    key: new Uint32Array(capacity),
    value: new Float64Array(capacity),
    result: new Float64Array(capacity),
    dueNs: new Float64Array(capacity),
    callNs: new Float64Array(capacity),
    endNs: new Float64Array(capacity),
    error: new Uint16Array(capacity),
    words: [''],
    reasons: [undefined],
  };
}

/** Returns the name of the operation in a row. */
export function nameAt({ tag }: Columns, at: number): OpName {
  return operationNames[((tag[at] ?? 0) >> 2) & 7] ?? 'unknown';
}

/** Whether an operation counts in the statistics: it is neither a sub-operation nor a preload. */
export function isCounted({ tag }: Columns, at: number): boolean {
  return ((tag[at] ?? 0) & (partFlag | preloadFlag)) === 0;
}

/** Whether the operation in a row succeeded. */
export function isOk({ phase }: Columns, at: number): boolean {
  return phase[at] === phaseCodes.ok;
}

/**
 * Returns the reason for an operation's error. Undefined if it succeeded or no reason was recorded.
 */
export function reasonAt({ error, reasons }: Columns, at: number): Reason | undefined {
  return reasons[error[at] ?? 0];
}

/** Whether the operation counts as an error of the system. */
export function isErrorAt(columns: Columns, at: number): boolean {
  const reason = reasonAt(columns, at);
  const phase = phaseNames[columns.phase[at] ?? phaseCodes.info] ?? 'info';
  return isError({ phase, op: nameAt(columns, at), ...(reason === undefined ? {} : { reason }) });
}
