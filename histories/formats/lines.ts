import { BadInput } from '../bad-input.ts';

/** A longer line or form is rejected, because it cannot be an event and would exhaust memory. */
export const maxLineLength = 16 * 1024 * 1024;

/** A line of a file without its line break. */
export interface Line {
  readonly text: string;
  /** Counts from 1. */
  readonly number: number;
  /** False for a last line without a line break, which may be truncated. */
  readonly complete: boolean;
}

/** Splits chunks of text into lines. It keeps one line and one chunk in memory. */
export function* splitLines(chunks: Iterable<string>, file: string): Generator<Line> {
  const splitter = new LineSplitter(file);
  for (const chunk of chunks) {
    splitter.push(chunk);
    for (let text = splitter.next(); text !== null; text = splitter.next()) {
      yield { text, number: splitter.number, complete: true };
    }
  }
  const text = splitter.end();
  if (text !== '') yield { text, number: splitter.number, complete: false };
}

/** The state of `splitLines`, for readers that cannot afford a generator and an object for each line. */
export class LineSplitter {
  /** The number of the line that was returned last. */
  number = 0;
  /** Where that line starts in the current chunk, or -1 if it started in an earlier one. */
  start = -1;
  private readonly file: string;
  private chunk = '';
  private position = 0;
  /** The beginning of the next line, from earlier chunks. */
  private rest = '';

  constructor(file: string) {
    this.file = file;
  }

  /** Adds a chunk, after `next` has returned null. */
  push(chunk: string): void {
    this.chunk = chunk;
    this.position = 0;
  }

  /** The next complete line, or null if it needs another chunk. */
  next(): string | null {
    const { chunk, position } = this;
    const end = chunk.indexOf('\n', position);
    if (end < 0) {
      this.rest = this.limit(this.rest + chunk.slice(position));
      this.position = chunk.length;
      return null;
    }
    const text = this.limit(withoutReturn(this.rest + chunk.slice(position, end)));
    this.start = this.rest === '' ? position : -1;
    this.rest = '';
    this.position = end + 1;
    this.number++;
    return text;
  }

  /** The text after the last line break. */
  end(): string {
    this.number++;
    return withoutReturn(this.rest);
  }

  private limit(text: string): string {
    if (text.length > maxLineLength) throw createLineTooLongError(this.file, this.number + 1, text);
    return text;
  }
}

export function createLineTooLongError(file: string, line: number, text: string): BadInput {
  return new BadInput({ file, line }, `a line of at most ${maxLineLength} characters`, text);
}

function withoutReturn(text: string): string {
  return text !== '' && text.charCodeAt(text.length - 1) === 0x0d ? text.slice(0, -1) : text;
}
