import type { CheckerOptions } from '../../checkers/index.ts';
import type { HistoryEvent } from '../../core/event.ts';

/** Another way to understand a history that is invalid as it was checked. */
export interface Alternative {
  /**
   * What follows if the history is valid this way. The verdict never becomes valid.
   * - `doubt`: the history gives no reason to prefer the first way, so the verdict is unknown.
   * - `hint`: the violation stands, and its summary begins with the advice.
   * - `note`: this is a weaker guarantee. The violation stands, and a note has the advice.
   */
  readonly effect: 'doubt' | 'hint' | 'note';
  /** A condition and what to do if it holds: `if the initial value was 0, use --init 0`. */
  readonly advice: string;
  /** The flags that the advice names, quoted for a shell. */
  readonly flags?: string;
  /** Replaces `flags` if they depend on a further condition. */
  readonly choices?: readonly Readonly<Record<'condition' | 'flags', string>>[];
  /** Whether nothing but a valid result speaks for it, so that its own violations are no evidence. */
  readonly isSpeculative?: boolean;
  /** Whether its model was as good a guess, so that the violation stands only if this model fails too. */
  readonly isPeer?: boolean;
  /** Whether `rewrite` adds writes that the file does not have. They are no support for its reading. */
  readonly addsWrites?: boolean;
  /** Replaces the checker, the model or some options. */
  readonly checker?: string;
  readonly model?: string;
  readonly options?: CheckerOptions;
  /** Replaces the events. */
  readonly rewrite?: (events: Iterable<HistoryEvent>) => Iterable<HistoryEvent>;
}
