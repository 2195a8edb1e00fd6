/**
 * Replaces characters that could hide or alter text with readable names: controls, lone surrogates,
 * noncharacters, line separators and bidirectional marks. History values are untrusted, and such
 * characters could make a page misleading. The result is legal in HTML and XML 1.0.
 */
export function revealHiddenCharacters(text: string): string {
  return text.replace(invisible, (found) => nameOf(found.codePointAt(0) ?? 0));
}

const invisible =
  /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\p{Noncharacter_Code_Point}\u{200B}\u{2060}\u{FEFF}]/gu;

function nameOf(codePoint: number): string {
  if (codePoint === 0x0a || codePoint === 0x09) return String.fromCodePoint(codePoint);
  if (codePoint < 0x20) return String.fromCodePoint(0x2400 + codePoint);
  if (codePoint === 0x7f) return '\u{2421}';
  return `⟨U+${codePoint.toString(16).toUpperCase().padStart(4, '0')}⟩`;
}

/** Truncates text to `limit` characters and notes its original length. */
export function clip(text: string, limit: number): string {
  if (text.length <= limit) return text;
  const shown = text.slice(0, limit).replace(/\p{Cs}$/u, '');
  return `${shown}… (${text.length.toLocaleString('en-US')} characters, the first ${limit.toLocaleString('en-US')} shown)`;
}

const plainWords = /^[!-~→]+(?: [!-~→]+)*$/;

/** Shortens text to one line of at most `limit` characters, for labels with no space for a note. */
export function shorten(text: string, limit: number): string {
  // A report shortens several labels for each operation, and nearly all are plain.
  if (text.length <= limit && plainWords.test(text)) return text;
  const line = revealHiddenCharacters(text.slice(0, limit * 2))
    .replace(/\s+/gu, ' ')
    .trim();
  if (line.length <= limit && text.length <= limit * 2) return line;
  return `${line.slice(0, limit - 1).replace(/\p{Cs}$/u, '')}…`;
}

/** Removes the escape sequences with which a program styles its log. */
export function dropColors(line: string): string {
  return line.replaceAll(/\u001B\[[\d;]*m/gu, '');
}
