import { closeSync, openSync, readSync } from 'node:fs';

/** A line of a file, with the offset of the next line. */
export interface Line {
  readonly text: string;
  readonly end: number;
}

/** Reads lines by byte offset. It buffers a window, so nearby lines need no system call. */
export interface LineReader extends Disposable {
  /** Returns null if no complete line starts at the offset. */
  lineAt(start: number): Line | null;
}

const newline = 0x0a;

/** Opens a file for reading the line at any byte offset, through a buffer. */
export function openLineReader(path: string, windowBytes = 1 << 18): LineReader {
  const file = openSync(path, 'r');
  let buffer = Buffer.allocUnsafe(windowBytes);
  let from = 0;
  let length = 0;
  const bufferedLine = (start: number): Line | null => {
    if (start < from || start >= from + length) return null;
    const end = buffer.subarray(0, length).indexOf(newline, start - from);
    if (end === -1) return null;
    return { text: buffer.toString('utf8', start - from, end), end: from + end + 1 };
  };
  const fill = (start: number): void => {
    from = start;
    length = readSync(file, buffer, 0, buffer.length, start);
  };
  return {
    lineAt(start) {
      const known = bufferedLine(start);
      if (known !== null) return known;
      fill(start);
      // A line may be longer than the window.
      while (length === buffer.length && bufferedLine(start) === null) {
        buffer = Buffer.allocUnsafe(buffer.length * 2);
        fill(start);
      }
      return bufferedLine(start);
    },
    [Symbol.dispose]: () => closeSync(file),
  };
}
