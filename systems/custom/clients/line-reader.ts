import { StringDecoder } from 'node:string_decoder';
import { maxResponseBytes } from '../response-limit.ts';

/** Returns a function that takes the parts of a stream. It drops a line that exceeds the limit. */
export function createLineReader(
  onLine: (line: string) => void,
  onOverflow: () => void = () => undefined,
): (bytes: Uint8Array) => void {
  const decoder = new StringDecoder();
  let line = '';
  return (bytes) => {
    const [first = '', ...others] = decoder.write(bytes).split('\n');
    line += first;
    if (line.length > maxResponseBytes) {
      line = '';
      onOverflow();
    }
    for (const next of others) {
      onLine(line.trimEnd());
      line = next;
    }
  };
}
