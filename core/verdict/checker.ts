import type { HistoryEvent } from '../history/event.ts';
import type { History } from '../history/history.ts';
import type { Verdict } from './verdict.ts';

/** The limits and resources of a check. Each checker has its own defaults. */
export interface CheckContext {
  /**
   * The number of search steps after which a checker returns `unknown`. Unlike time, steps are
   * deterministic.
   */
  readonly maxSteps?: number;
  /**
   * The approximate memory that a search may use besides the history before it returns `unknown`.
   */
  readonly maxMemoryMb?: number;
  /** Wall-clock limit. If it ends the check, the verdict says so. */
  readonly timeoutMs?: number;
  /** The number of worker threads that check keys in parallel; 0 or 1 means none. */
  readonly threads?: number;
  /** @internal Asks `linearizable` for the order that explains a valid history: all of it, or its beginning. */
  readonly linearization?: 'all' | 'preview';
  /** @internal The whole history, if the checker is given a filtered one. It is used only to name anomalies. */
  readonly unfiltered?: History;
  /** @internal The run is still going on, so only checkers with `isIrrevocable` apply. */
  readonly isPrefix?: boolean;
  /** Ends the check early with `unknown`. */
  readonly signal?: AbortSignal;
  /** Called periodically with the completed fraction, from 0 to 1. */
  readonly onProgress?: (share: number) => void;
}

/** Checks a whole history. It does no I/O and never changes the history. */
export interface Checker {
  readonly name: string;
  /** One sentence that states what `valid` from this checker guarantees. */
  readonly summary: string;
  /** Whether the property may take time to hold; see `CheckerDefinition`. Default, for a custom checker that is a plain object: `true`. */
  readonly isEventual?: boolean;
  check(history: History, context?: CheckContext): Promise<Verdict> | Verdict;
  /** @internal Whether no later event can excuse this invalid verdict. Absent if the checker cannot tell. */
  readonly isIrrevocable?: (verdict: Verdict) => boolean;
  /** @internal Whether `check` holds only some keys of a long history in memory at a time. */
  readonly areKeysIndependent?: boolean;
  /** @internal Checks a history incrementally. Absent if the checker needs the whole history. */
  stream?(context?: CheckContext): CheckStream;
}

/**
 * A check of a history that is still growing. Its verdict is that of `check` on the same events, or
 * `unknown`. Its memory grows with the open operations and the state of the objects, not with the
 * number of events.
 */
export interface CheckStream {
  /** Takes the next event. Returns an `invalid` verdict once no continuation could be valid, else null. */
  next(event: HistoryEvent): Verdict | null;
  /** Returns the verdict on all events. No event may follow. */
  end(): Verdict;
}

/** The checker options of a run, named like the flags of `dtest run`: `{ staleReads: 'allow', settle: '10s' }`. */
export type DeclaredCheckerOptions = Readonly<
  Record<string, string | number | boolean | readonly string[] | undefined>
>;
