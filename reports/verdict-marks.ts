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

/** Formats a verdict for the heading of a page: `✓ Valid`. */
export function formatVerdictTitle(valid: Validity): string {
  const { symbol, title } = verdictStyles[valid];
  return `${symbol} ${title}`;
}

/** Formats a verdict for Markdown: `✅ valid`. */
export function formatVerdictMarkdown(valid: Validity): string {
  return `${verdictStyles[valid].emoji} ${valid}`;
}
