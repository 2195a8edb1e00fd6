import { type ShellDialect, tokenizeShell } from '../../core/host/shell-tokens.ts';

/** A `?` is a wildcard too, but one in a URL matches no file, and then Bash leaves it as it is. */
const dialect: ShellDialect = {
  unquoted: /[\w@%+=:,./?^-]/,
  unescape: (character, isQuoted) =>
    isQuoted && !'"\\'.includes(character) ? `\\${character}` : character,
};

/** Quoted text, or an escaped character. */
const quotation = /'[^']*'|"(?:\\.|[^"\\])*"|\\./gs;

/**
 * Splits a command line into the words that Bash would give its program. Returns null if only a
 * shell can run it, because it has a variable, a wildcard, a redirection or a second command.
 */
export function splitPlainCommand(text: string): readonly string[] | null {
  const line = text.trim();
  const expands = line.match(quotation)?.some((each) => each.startsWith('"') && /[$`]/.test(each));
  if (expands === true || line.includes('\\\n') || line.replaceAll(quotation, '').includes('\n'))
    return null;
  const tokens = tokenizeShell(line, dialect);
  return tokens.every(({ kind }) => kind === 'word') ? tokens.map(({ value }) => value) : null;
}
