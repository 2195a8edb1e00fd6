/** The data types for which histories can be generated. */
export const kinds = [
  'register',
  'versioned-register',
  'kv',
  'queue',
  'stack',
  'set',
  'list-append',
] as const;

export type HistoryKind = (typeof kinds)[number];

/** Ways to make a history invalid. See `mutations.ts`. */
export type Mutation = 'stale-read' | 'stale-version' | 'fifo' | 'alternating-reads';

/** The options that fully determine a generated history. */
export interface HistoryOptions {
  readonly kind: HistoryKind;
  /** Number of operations invoked. */
  readonly operations: number;
  readonly clients: number;
  readonly seed: number;
  /** Number of keys for kv and list-append. Default: 1. */
  readonly keys?: number;
  /** Number of distinct values, or `unique`. Default: `unique`. */
  readonly values?: 'unique' | number;
  /** Number of indeterminate operations. Default: 0. */
  readonly crashed?: number;
  /** Corrupts one result at the fraction `mutateAt` of the history (default: 0.95), or appends reads. */
  readonly mutation?: Mutation;
  readonly mutateAt?: number;
  /** Whether events have timestamps. Default: true. */
  readonly times?: boolean;
  /** Appends after which a key is retired and replaced by a new one. Default: unlimited. */
  readonly appendsPerKey?: number;
}

/** The fractions of reads and writes. The remaining operations are cas. */
export const readFraction = 0.5;
export const writeFraction = 0.3;

/** The length above which a queue or stack tends to shrink. */
export const targetLength = 50;
