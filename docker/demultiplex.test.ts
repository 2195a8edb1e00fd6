import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { demultiplex, tailOf } from './demultiplex.ts';

function frame(stream: number, text: string): Buffer {
  const header = Buffer.alloc(8);
  header.writeUInt8(stream);
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
}

describe('a container’s output', () => {
  it('is decoded in order across both streams', async () => {
    const frames = fc.array(fc.tuple(fc.constantFrom(1, 2), fc.string({ unit: 'grapheme' })));
    await fc.assert(
      fc.property(frames, (all) => {
        const output = Buffer.concat(all.map(([stream, text]) => frame(stream, text)));
        expect(demultiplex(output)).toBe(all.map(([, text]) => text).join(''));
      }),
    );
  });

  it('includes a truncated last frame', () => {
    const output = Buffer.concat([frame(1, 'whole\n'), frame(2, 'half a line')]);
    expect(demultiplex(output.subarray(0, output.length - 5))).toBe('whole\nhalf a');
    expect(demultiplex(output.subarray(0, 17))).toBe('whole\n');
  });
});

describe('the tail of a string', () => {
  it('starts at a line boundary and respects the limit', () => {
    expect(tailOf('one\ntwo\nthree\n', 9)).toBe('three\n');
    expect(tailOf('short', 10)).toBe('short');
  });
});
