import { exitCodes } from '../core/verdict/exit-codes.ts';
import type { Validity } from '../core/verdict/verdict.ts';

/** The meaning of a color. It is also the name of a CSS class. */
export type Tone = 'good' | 'bad' | 'unsure' | 'none';

/** A colored label. Its text must convey the same, so that nothing depends on color alone. */
export interface Mark {
  readonly text: string;
  readonly tone: Tone;
}

/** How every output shows a verdict. Markdown has no colors, so it uses the emoji. */
export const verdictStyles = {
  valid: { symbol: '✓', emoji: '✅', title: 'Valid', tone: 'good' },
  invalid: { symbol: '✗', emoji: '❌', title: 'Invalid', tone: 'bad' },
  unknown: { symbol: '?', emoji: '❔', title: 'Unknown', tone: 'unsure' },
} as const;

const colorCodes = { good: 32, bad: 31, unsure: 33 } as const;

/** Colors text for the terminal. */
export function paint(text: string, tone: Tone): string {
  return tone === 'none' ? text : `\u{1b}[1;${colorCodes[tone]}m${text}\u{1b}[0m`;
}

/** Labels a verdict as `✓ valid`. */
export function markVerdict(valid: Validity): Mark {
  const { symbol, tone } = verdictStyles[valid];
  return { text: `${symbol} ${valid}`, tone };
}

/** Formats a verdict for the terminal: `✓ VALID`. */
export function formatVerdictWord(valid: Validity, color: boolean): string {
  const { text, tone } = markVerdict(valid);
  return paint(text.toUpperCase(), color ? tone : 'none');
}

/** A result as a page shows it. Without an exit code, it has that of its verdict. */
export interface ShownResult {
  readonly valid: Validity;
  readonly exitCode?: number | undefined;
}

/** Says why the command of a valid result has failed, or returns undefined if it has not. */
function describeReservation({
  valid,
  exitCode = exitCodes.valid,
}: ShownResult): string | undefined {
  if (valid !== 'valid' || exitCode === exitCodes.valid) return undefined;
  if (exitCode === exitCodes.thresholdMissed) return 'a threshold was missed';
  return `dtest exited with ${exitCode}`;
}

/** Returns the verdict whose color a page has. It is green only if the command exited with 0. */
export function chooseColor(result: ShownResult): Validity {
  return describeReservation(result) === undefined ? result.valid : 'unknown';
}

/** Labels a result as `✓ valid`, or as `! valid, but a threshold was missed`. */
export function markResult(result: ShownResult): Mark {
  const reservation = describeReservation(result);
  if (reservation === undefined) return markVerdict(result.valid);
  return { text: `! valid, but ${reservation}`, tone: 'unsure' };
}

/** Formats a result for the heading of a page: `✓ Valid`. */
export function formatVerdictTitle(result: ShownResult): string {
  const { symbol, title } = verdictStyles[result.valid];
  const reservation = describeReservation(result);
  return reservation === undefined ? `${symbol} ${title}` : `! ${title}, but ${reservation}`;
}

/** Formats a verdict for Markdown: `✅ valid`. */
export function formatVerdictMarkdown(valid: Validity): string {
  return `${verdictStyles[valid].emoji} ${valid}`;
}
