/** The rules in which readers of command lines differ. */
export interface ShellDialect {
  /** Matches one unquoted piece of a word, which is kept as it is. It has no capturing group. */
  readonly unquoted: RegExp;
  /** Returns what a backslash and the character after it stand for. */
  unescape(character: string, isQuoted: boolean): string;
}

export interface ShellToken {
  /** `unbalanced` is a quote without an end, or a final backslash. */
  readonly kind: 'word' | 'operator' | 'unbalanced';
  readonly index: number;
  /** As it is written. */
  readonly text: string;
  /** Without quotes and escapes. */
  readonly value: string;
}

/** Splits a command line into words, such as `--name="a b"`, and operators. Nothing is expanded. */
export function tokenizeShell(line: string, dialect: ShellDialect): readonly ShellToken[] {
  const piece = String.raw`'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|${dialect.unquoted.source}`;
  const token = String.raw`(?<word>(?:${piece})+)|(?<operator>&&|[|;<>&])|\S`;
  const unquote = (text: string, single?: string, double?: string, escaped?: string): string => {
    if (escaped !== undefined) return dialect.unescape(escaped, false);
    return (
      single ??
      double?.replaceAll(/\\(.)/gs, (_, each: string) => dialect.unescape(each, true)) ??
      text
    );
  };
  return Array.from(line.matchAll(new RegExp(token, 'gs')), ({ 0: text, index, groups }) => {
    const value = text.replaceAll(new RegExp(piece, 'gs'), unquote);
    if (groups?.word !== undefined) return { kind: 'word', index, text, value };
    return { kind: groups?.operator === undefined ? 'unbalanced' : 'operator', index, text, value };
  });
}
