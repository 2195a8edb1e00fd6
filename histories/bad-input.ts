/** A position in a file. Lines are numbered from 1. */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
}

/**
 * Thrown for an unreadable history. The message has the file, the line, and the expected and actual
 * input.
 */
export class BadInput extends Error {
  override readonly name = 'BadInput';
  readonly file: string;
  readonly line: number;

  constructor(where: SourceLocation, expected: string, got: string, options?: ErrorOptions) {
    super(`${where.file}:${where.line}: expected ${expected}, got ${excerpt(got)}`, options);
    this.file = where.file;
    this.line = where.line;
  }
}

/** Quotes the start of a string on one line, with control characters escaped. */
export function excerpt(text: string): string {
  if (text === '') return 'nothing';
  return text.length <= 120
    ? JSON.stringify(text)
    : `${JSON.stringify(text.slice(0, 100))} and ${text.length - 100} characters more`;
}
