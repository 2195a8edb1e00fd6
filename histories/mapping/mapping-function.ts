import type { Json } from '../../core/json.ts';
import type { TimeUnit } from './times.ts';

/**
 * How an operation ended: it took effect (`ok`), certainly had no effect (`fail`), is indeterminate
 * (`info`), or found no value (`not-found`). `assumed-fail` is a guess of `fail`: if a violation
 * depends on it, the verdict is unknown.
 */
export type MappedOutcome = 'ok' | 'fail' | 'assumed-fail' | 'info' | 'not-found';

interface MappedParts {
  /** The client. */
  readonly process?: string | number | undefined;
  readonly key?: string | number | undefined;
  /** The argument, such as the value of a write or `[expected, replacement]` of a cas. */
  readonly input?: Json | undefined;
  /** The result, such as the value of a read. */
  readonly output?: Json | undefined;
  readonly node?: string | undefined;
  /** Whether this is a final read. */
  readonly final?: boolean | undefined;
  /** The unit of numeric times, which is the same in all records. Default: inferred from their magnitude. */
  readonly timeUnit?: TimeUnit | undefined;
}

/** A whole operation. It needs two of `start`, `end` and `duration`, or only `start` if it never returned. */
interface MappedOperation extends MappedParts {
  readonly op: string;
  readonly outcome: MappedOutcome;
  readonly start?: number | string | undefined;
  readonly end?: number | string | null | undefined;
  readonly duration?: number | string | null | undefined;
  readonly durationUnit?: TimeUnit | undefined;
}

/** An invocation, or the completion of the invocation with the same `id`, or else the same `process`. */
interface MappedEvent extends MappedParts {
  readonly type: 'invoke' | MappedOutcome;
  /** A completion may omit it. */
  readonly op?: string | undefined;
  readonly id?: string | number | undefined;
  readonly time?: number | string | undefined;
  readonly index?: number | undefined;
}

/**
 * Converts one record of a history file to operations or events, or to null to skip it. A file may be
 * read several times, always from its beginning.
 */
export type MappingFunction = (
  // oxlint-disable-next-line typescript/no-explicit-any -- only the user knows the fields
  record: Readonly<Record<string, any>>,
  source: { readonly line: number; readonly text: string },
) => MappedOperation | MappedEvent | readonly MappedOperation[] | readonly MappedEvent[] | null;
