import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLineReader } from './line-reader.ts';

describe('lines', () => {
  it('are read back unchanged, however the stream is chunked', async () => {
    const line = fc.array(fc.constantFrom('a', 'b'), { maxLength: 30 }).map((all) => all.join(''));
    const cuts = fc.array(fc.nat(), { maxLength: 10 });
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 8 }), cuts, (lines, places) => {
        const stream = Buffer.from(lines.map((each) => `${each}\n`).join(''));
        const ends = [...places.map((place) => place % (stream.length + 1)), stream.length];
        const reader = createLineReader(30);
        const read: string[] = [];
        let start = 0;
        for (const end of ends.sort((one, other) => one - other)) {
          reader.push(stream.subarray(start, end));
          start = end;
          for (let next = reader.next(); next !== null; next = reader.next()) {
            read.push(Buffer.from(next).toString());
          }
        }
        expect(read).toEqual(lines);
      }),
    );
  });

  it.each(['a'.repeat(31), `${'a'.repeat(31)}\n`])('are rejected if too long', (text) => {
    const reader = createLineReader(30);
    reader.push(Buffer.from(text));
    expect(() => reader.next()).toThrow('expected lines of at most 30 bytes');
  });
});
