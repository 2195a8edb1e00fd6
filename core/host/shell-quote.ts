/** Quotes an argument for a POSIX shell if necessary. */
export function shellQuote(text: string): string {
  return /^[\w@%+.,:=/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
