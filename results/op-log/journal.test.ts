import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { partFlag, encodeTag } from './codes.ts';
import { isErrorAt } from './columns.ts';
import { decodeJournals } from './decoder.ts';
import { type JournalEncoder, createJournalEncoder } from './encoder.ts';

const header = { schema: 1, thread: 0, threads: 1, slots: 4 } as const;

/** Encodes these events, 10 ns apart. */
function journal(happens: (encoder: JournalEncoder) => void, own = {}): Uint8Array {
  const chunks: Uint8Array[] = [];
  let nowNs = 0;
  const encoder = createJournalEncoder(
    { ...header, ...own },
    () => (nowNs += 10),
    (bytes) => chunks.push(bytes),
  );
  happens(encoder);
  encoder.flush();
  return Buffer.concat(chunks);
}

const read = encodeTag('read');
const write = encodeTag('write');
const scan = encodeTag('scan');
const asked = { index: 1, key: 3, value: -1, dueNs: -1 };

describe('a journal', () => {
  it('round-trips each operation with its times, process and result', () => {
    const columns = decodeJournals([
      journal((encoder) => {
        encoder.invoke(write, { ...asked, value: 2 ** 40 });
        encoder.invoke(read, { ...asked, index: 2, dueNs: 5 });
        encoder.ok(write, 1, -1);
        encoder.ok(read, 2, 2 ** 40);
        encoder.invoke(read, asked);
        encoder.lost(read, 1, { phase: 'fail', reason: 'refused', error: 'BUSY' });
      }),
    ]);
    const {
      count,
      callNs,
      dueNs,
      endNs,
      key,
      phase,
      process,
      result,
      value,
      error,
      words,
      reasons,
    } = columns;
    expect(count).toBe(3);
    expect([...callNs]).toEqual([10, 20, 50]);
    expect([...dueNs]).toEqual([10, 5, 50]);
    expect([...endNs]).toEqual([30, 40, 60]);
    expect([...key]).toEqual([3, 3, 3]);
    expect([...phase]).toEqual([1, 1, 2]);
    expect([...process]).toEqual([1, 2, 1]);
    expect([...value]).toEqual([2 ** 40, -1, -1]);
    expect([...result]).toEqual([-1, 2 ** 40, -1]);
    expect([words[error[2] ?? 0], reasons[error[2] ?? 0]]).toEqual(['BUSY', 'refused']);
  });

  it('without error reasons is still readable', () => {
    const bytes = Buffer.from(
      journal((encoder) => {
        encoder.invoke(read, asked);
        encoder.lost(read, 1, { phase: 'fail', reason: 'refused', error: 'BUSY' });
      }),
    );
    const from = bytes.indexOf(0xfe);
    const to = bytes.indexOf('BUSY');
    const withoutReason = Buffer.from([0xff, 1, 'BUSY'.length]);
    const columns = decodeJournals([
      Buffer.concat([bytes.subarray(0, from), withoutReason, bytes.subarray(to)]),
    ]);
    const place = columns.error[0] ?? 0;
    expect([columns.words[place], columns.reasons[place]]).toEqual(['BUSY', undefined]);
    expect(isErrorAt(columns, 0)).toBe(true);
  });

  it('assigns a new process after an indeterminate operation', () => {
    const { process } = decodeJournals([
      journal((encoder) => {
        encoder.invoke(write, { ...asked, value: 1 });
        encoder.lost(write, 1, { phase: 'info', reason: 'timeout', error: 'no answer' });
        encoder.invoke(read, asked);
      }),
    ]);
    expect([...process]).toEqual([1, 5]);
  });

  it('gives different threads distinct processes', () => {
    const happens = (encoder: JournalEncoder): void => encoder.invoke(read, asked);
    const { process } = decodeJournals([
      journal(happens, { threads: 2 }),
      journal(happens, { threads: 2, thread: 1 }),
    ]);
    expect([...process]).toEqual([2, 3]);
  });

  it('leaves unfinished operations open, and distinguishes absent values from unwritten ones', () => {
    const { phase, endNs, result } = decodeJournals([
      journal((encoder) => {
        encoder.invoke(read, asked);
        encoder.invoke(read, { ...asked, index: 2 });
        encoder.ok(read, 2, -1);
        encoder.invoke(read, { ...asked, index: 2 });
        encoder.ok(read, 2, -2);
      }),
    ]);
    expect([...phase]).toEqual([3, 1, 1]);
    expect(endNs[0]).toBe(Infinity);
    expect([...result]).toEqual([-1, -1, -2]);
  });

  it('distinguishes an operation from its sub-operations', () => {
    const { tag, endNs } = decodeJournals([
      journal((encoder) => {
        encoder.invoke(scan, asked);
        encoder.invoke(read | partFlag, asked);
        encoder.ok(read | partFlag, 1, 7);
        encoder.ok(scan, 1, -1);
      }),
    ]);
    expect([...tag]).toEqual([scan, read | partFlag]);
    expect([...endNs]).toEqual([40, 30]);
  });

  it('that is truncated anywhere is read up to that point', async () => {
    const whole = journal((encoder) => {
      for (let value = 0; value < 20; value++) {
        encoder.invoke(write, { ...asked, value, key: 1 << value });
        encoder.lost(write, 1, { phase: 'fail', reason: 'refused', error: `words ${value}` });
      }
    });
    const start = whole.indexOf(0x0a) + 1;
    await fc.assert(
      fc.property(fc.integer({ min: start, max: whole.length }), (end) => {
        const { count, key } = decodeJournals([whole.subarray(0, end)]);
        expect([...key]).toEqual(Array.from({ length: count }, (_, at) => 1 << at));
      }),
    );
  });

  it('preserves every number and timestamp under any load', async () => {
    const operations = fc.array(
      fc.record({
        key: fc.nat(2 ** 32 - 1),
        value: fc.integer({ min: -1, max: 2 ** 50 }),
        lateNs: fc.nat(2 ** 30),
      }),
      { maxLength: 5000 },
    );
    await fc.assert(
      fc.property(operations, (all) => {
        const dues: number[] = [];
        const bytes = journal((encoder) => {
          for (const { key, value, lateNs } of all) {
            const dueNs = Math.max(0, encoder.lastNs + 10 - lateNs);
            dues.push(dueNs);
            encoder.invoke(write, { index: 0, key, value, dueNs });
            encoder.ok(write, 0, value);
          }
        });
        const columns = decodeJournals([bytes]);
        expect([...columns.key]).toEqual(all.map(({ key }) => key));
        expect([...columns.value]).toEqual(all.map(({ value }) => value));
        expect([...columns.result]).toEqual(all.map(({ value }) => value));
        expect([...columns.dueNs]).toEqual(dues);
      }),
      { numRuns: 20 },
    );
  });

  it('in another format is rejected with the expected format', () => {
    expect(() => decodeJournals([Buffer.from('{"index":0}\n')])).toThrow(
      'expected a journal of a benchmark',
    );
  });
});
