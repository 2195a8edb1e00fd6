import { type Outcome, type Status, getStatus } from '../core/verdict/exit-codes.ts';
import { oneLine } from './markup/one-line.ts';
import { type Tone, paint, verdictStyles } from './verdict-marks.ts';
import { screenWidth, wrapText } from './wrap.ts';

interface StatusStyle {
  readonly symbol: string;
  readonly emoji: string;
  readonly tone: Tone;
  readonly word: string;
  readonly remark?: string;
}

const statusStyles: Readonly<Record<Status, StatusStyle>> = {
  valid: { ...verdictStyles.valid, word: 'valid' },
  invalid: { ...verdictStyles.invalid, word: 'invalid' },
  unknown: { ...verdictStyles.unknown, word: 'unknown' },
  thresholdMissed: {
    symbol: '!',
    emoji: '❌',
    tone: 'unsure',
    word: 'valid',
    remark: ', but a threshold was missed',
  },
  badInput: { ...verdictStyles.invalid, word: 'error' },
  error: { ...verdictStyles.invalid, word: 'error' },
};

/** Formats the beginning of a command's output: `✓ VALID  REASON`. The rest of a long reason follows in further lines. */
export function formatHeadline(outcome: Outcome, color: boolean): string {
  const { symbol, word, remark = '', tone } = statusStyles[getStatus(outcome)];
  const label = `${symbol} ${word.toUpperCase()}${remark}`;
  const margin = label.length + 2;
  const lines = wrapClauses(oneLine(outcome.reason, 1000), screenWidth - margin);
  return `${paint(label, color ? tone : 'none')}  ${lines.join(`\n${' '.repeat(margin)}`)}`;
}

/** Ends the first line with a clause if it can, because CI pages and notifications show only that line. */
function wrapClauses(reason: string, width: number): readonly string[] {
  if (reason.length <= width) return [reason];
  const start = reason.slice(0, width + 1);
  const ends = ['; ', ': ', ', ', ' '].map(
    (separator) => start.lastIndexOf(separator) + separator.length,
  );
  const end = ends.find((at) => at > width / 3) ?? width;
  return [reason.slice(0, end).trimEnd(), ...wrapText(reason.slice(end), width)];
}

/** Formats the heading of a Markdown summary: `## ✅ valid: SUBJECT`. The subject is Markdown. */
export function formatMarkdownHeading(outcome: Outcome, subject: string): string {
  const { emoji, word, remark = '' } = statusStyles[getStatus(outcome)];
  return `## ${emoji} ${word}${remark}: ${subject}`;
}
