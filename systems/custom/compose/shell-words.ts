import { type ShellDialect, tokenizeShell } from '../../../core/host/shell-tokens.ts';

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

/** A substitution stays in one word, with its spaces and quotes. */
const dialect: ShellDialect = {
  unquoted: /`[^`]*`|\$\([^)]*\)|[^\s'"\\;&|<>`]/,
  unescape: (character) => escapes[character] ?? character,
};

/**
 * Splits a command into arguments as Compose does: with a shell's quotes and backslashes, but without
 * expansion. No shell runs it, and it ends at an unquoted operator such as `&&`.
 */
export function splitShellWords(command: string): readonly string[] {
  const words: string[] = [];
  for (const { kind, index, text, value } of tokenizeShell(command, dialect)) {
    if (kind === 'unbalanced') {
      throw new Error(`expected a command with balanced quotes, got ${JSON.stringify(command)}`);
    }
    // The 2 of `2>file` belongs to the operator.
    if (kind === 'operator' || (command[index + text.length] === '>' && /^\d/.test(value))) break;
    words.push(value);
  }
  return words;
}
