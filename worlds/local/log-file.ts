import { openFile } from '../../core/open-file.ts';

/** The maximum number of bytes read from a log. */
export const logLimitBytes = 1024 * 1024;

/** Reads the tail of a log, starting at a line boundary. Empty if the file does not exist. */
export async function readLogEnd(path: string, fromByte = 0): Promise<string> {
  const file = await openFile(path, 'r').catch(() => null);
  if (file === null) return '';
  try {
    const { size } = await file.stat();
    const start = Math.max(fromByte, size - logLimitBytes);
    const { buffer, bytesRead } = await file.read({
      buffer: Buffer.alloc(Math.max(0, size - start)),
      position: start,
    });
    const text = buffer.toString('utf8', 0, bytesRead);
    return start === fromByte ? text : text.slice(text.indexOf('\n') + 1);
  } finally {
    await file.close();
  }
}

export function lastLines(text: string, count: number): string {
  return text.trimEnd().split('\n').slice(-count).join('\n');
}
