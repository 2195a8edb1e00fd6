import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { LogChunk, LogCursor } from '../../core/cluster/incarnation.ts';
import { openFile } from '../../core/host/open-file.ts';

/** The size of a log's tail. */
export const logLimitBytes = 1024 * 1024;

/** Reads the tail of a log, starting at a line boundary. Empty if the file does not exist. */
export async function readLogEnd(path: string, fromByte = 0): Promise<string> {
  await using file = await openFile(path, 'r').catch(() => null);
  if (file === null) return '';
  const { size } = await file.stat();
  const start = Math.max(fromByte, size - logLimitBytes);
  const { buffer, bytesRead } = await file.read({
    buffer: Buffer.alloc(Math.max(0, size - start)),
    position: start,
  });
  const text = buffer.toString('utf8', 0, bytesRead);
  return start === fromByte ? text : text.slice(text.indexOf('\n') + 1);
}

/** Yields a file from the cursor to its present end, as whole lines. */
export async function* streamLogFile(path: string, cursor?: LogCursor): AsyncGenerator<string> {
  const { size } = await stat(path);
  const position = cursor?.get(path) ?? 0;
  // A file that has shrunk was truncated or replaced.
  const start = position > size ? 0 : position;
  cursor?.set(path, size);
  if (start === size) return;
  let last = '';
  for await (last of createReadStream(path, { encoding: 'utf8', start, end: size - 1 })) yield last;
  if (!last.endsWith('\n')) yield '\n';
}

/** Returns the tail of a stream, for messages. If the stream fails, it is the tail until then. */
export async function collectLogEnd(chunks: AsyncIterable<LogChunk>): Promise<string> {
  let text = '';
  try {
    for await (const chunk of chunks) {
      if (text.length > 4 * logLimitBytes) text = text.slice(-2 * logLimitBytes);
      if (typeof chunk === 'string') text += chunk;
    }
  } catch {
    // The verdict has its own pass over the stream, which reports the error.
  }
  if (text.length <= logLimitBytes) return text;
  return text.slice(text.indexOf('\n', text.length - logLimitBytes) + 1);
}

export function lastLines(text: string, count: number): string {
  return text.trimEnd().split('\n').slice(-count).join('\n');
}
