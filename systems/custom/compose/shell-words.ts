/** Spaces, a single-quoted string, text that may have escapes, a substitution, or an operator. */
const piece =
  /\s+|'([^']*)'|"((?:\\.|[^"\\])*)"|(\\.)|(`[^`]*`|\$\([^)]*\)|[^\s'"\\;&|<>`])|([;&|<>])/sy;

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

/**
 * Splits a command into arguments as Compose does: with a shell's quotes and backslashes, but without
 * expansion. No shell runs it, and it ends at an unquoted operator such as `&&`.
 */
export function splitShellWords(command: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  piece.lastIndex = 0;
  while (piece.lastIndex < command.length) {
    const match = piece.exec(command);
    if (match === null) {
      throw new Error(`expected a command with balanced quotes, got ${JSON.stringify(command)}`);
    }
    const [, singleQuoted, doubleQuoted, escaped, plain, operator] = match;
    if (operator !== undefined) {
      // The 2 of `2>file` belongs to the operator.
      if (operator === '>' && /^\d/.test(word ?? '')) word = undefined;
      break;
    }
    const unescaped = (doubleQuoted ?? escaped)?.replaceAll(
      /\\(.)/gs,
      (_, character: string) => escapes[character] ?? character,
    );
    const text = singleQuoted ?? unescaped ?? plain;
    if (text === undefined && word !== undefined) words.push(word);
    word = text === undefined ? undefined : (word ?? '') + text;
  }
  return word === undefined ? words : [...words, word];
}
