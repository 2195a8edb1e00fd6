import type { Readable, Writable } from 'node:stream';
import type { Lines } from '../../core/system/exchange.ts';

/** Wraps a process's standard streams for line-based I/O. Only a line feed ends a line. */
export function createLineStreams(input: Writable, output: Readable): Lines {
  // Writes fail after the process has exited, which is reported elsewhere.
  input.on('error', () => undefined);
  return {
    say(line) {
      if (input.writable) input.write(`${line}\n`);
    },
    onLine(listener) {
      let partial = '';
      output.setEncoding('utf8');
      output.on('data', (text: string) => {
        const [first = '', ...rest] = text.split('\n');
        partial += first;
        for (const next of rest) {
          listener(partial);
          partial = next;
        }
      });
    },
  };
}
