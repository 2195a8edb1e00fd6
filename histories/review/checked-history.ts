import type { CheckerOptions } from '../../checkers/index.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { CheckOutcome } from '../check/check-request.ts';
import type { ChosenChecker } from '../check/choose-checker.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import type { Reading } from '../mapping/ambiguity.ts';
import { type Layout, isCustomLayout } from '../mapping/layout.ts';

/** An invalid history, and how it was checked. */
export interface CheckedHistory
  extends Pick<OpenedHistory, 'format' | 'flags'>, Pick<CheckOutcome, 'verdict'> {
  readonly events: Iterable<HistoryEvent>;
  readonly layout: Layout | undefined;
  readonly chosen: ChosenChecker;
  /** The checker options that the user gave. */
  readonly options: CheckerOptions;
}

/** Models whose objects hold one value. */
export const singleValueModels: ReadonlySet<string | null> = new Set([
  'register',
  'cas-register',
  'kv',
  'kv-string',
  'multi-register',
]);

/** Whether neither a standard format nor the user says what the history means. */
export function isGuessed({ chosen, layout }: CheckedHistory): boolean {
  return chosen.guessed && isCustomLayout(layout);
}

/** The reading that states the model or the checker that was guessed. */
export function confirmGuess({ chosen: { model, names } }: CheckedHistory): Reading {
  return model === null ? { checker: names.join() } : { model };
}
