import { shellQuote } from '../../../core/host/shell-quote.ts';

/** `dtest` and arguments as `shellQuote` writes them, on one line. */
const quotedCommand = /^dtest(?: (?:[\w.,:=/%@+-]|'[^'\p{Cc}]*'|\\')+)*$/u;

/**
 * Makes a saved `reproduce` line safe to paste into a shell: it starts only dtest. A line that dtest
 * wrote is unchanged. In any other, every word becomes a quoted argument.
 */
export function quoteSavedCommand(saved: unknown): string {
  const text = typeof saved === 'string' ? saved : '';
  if (text === '' || quotedCommand.test(text)) return text;
  const args = text.split(/[\s\p{Cc}]+/u).filter((word) => word !== '');
  return ['dtest', ...args.slice(args[0] === 'dtest' ? 1 : 0).map(shellQuote)].join(' ');
}
