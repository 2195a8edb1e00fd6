import { expect, it } from 'vitest';
import { historyOf } from '../../../../core/history/history.ts';
import { rw } from '../../../../workloads/rw.ts';
import { encodeTag } from '../../../../results/op-log/codes.ts';
import { decodeJournals } from '../../../../results/op-log/decoder.ts';
import { type JournalEncoder, createJournalEncoder } from '../../../../results/op-log/encoder.ts';
import type { Columns } from '../../../../results/op-log/columns.ts';
import { checkColumns } from './check-columns.ts';

function columnsOf(happens: (encoder: JournalEncoder) => void): Columns {
  const chunks: Uint8Array[] = [];
  let nowNs = 0;
  const header = { schema: 1, thread: 0, threads: 1, slots: 8 } as const;
  const encoder = createJournalEncoder(
    header,
    () => (nowNs += 10),
    (bytes) => chunks.push(bytes),
  );
  happens(encoder);
  encoder.flush();
  return decodeJournals([Buffer.concat(chunks)]);
}

const read = encodeTag('read');
const write = encodeTag('write');
const by = (index: number, value = -1, key = 0) => ({ index, key, value, dueNs: -1 });

it('a linearizable round is valid, and the verdict counts its operations', async () => {
  const columns = columnsOf((encoder) => {
    encoder.invoke(read, by(0));
    encoder.invoke(write, by(1, 5));
    encoder.ok(read, 0, -1);
    encoder.ok(write, 1, -1);
    encoder.invoke(read, by(0));
    encoder.ok(read, 0, 5);
  });
  expect(await checkColumns(columns)).toEqual({
    valid: 'valid',
    reason: '3 operations on 1 keys are linearizable',
  });
});

it('detects a stale read and names the key and the operation', async () => {
  const columns = columnsOf((encoder) => {
    for (const value of [1, 2]) {
      encoder.invoke(write, by(1, value, 7));
      encoder.ok(write, 1, -1);
    }
    encoder.invoke(read, by(0, -1, 7));
    encoder.ok(read, 0, 1);
  });
  const { valid, reason } = await checkColumns(columns);
  expect(valid).toBe('invalid');
  expect(reason).toContain('key 7');
});

it('detects a read of a value that was never written', async () => {
  const columns = columnsOf((encoder) => {
    encoder.invoke(read, by(0));
    encoder.ok(read, 0, -2);
  });
  expect((await checkColumns(columns)).valid).toBe('invalid');
});

it('an indeterminate write may have taken effect, but a failed write has not', async () => {
  const after = (phase: 'fail' | 'info', found: number): Columns =>
    columnsOf((encoder) => {
      encoder.invoke(write, by(1, 5));
      encoder.lost(write, 1, { phase, reason: 'timeout', error: 'no answer' });
      encoder.invoke(read, by(0));
      encoder.ok(read, 0, found);
    });
  expect((await checkColumns(after('info', 5))).valid).toBe('valid');
  expect((await checkColumns(after('info', -1))).valid).toBe('valid');
  expect((await checkColumns(after('fail', -1))).valid).toBe('valid');
  expect((await checkColumns(after('fail', 5))).valid).toBe('invalid');
});

it('an aborted check stops and reports that it was interrupted', async () => {
  const columns = columnsOf((encoder) => {
    encoder.invoke(read, by(0));
    encoder.ok(read, 0, -1);
  });
  expect(await checkColumns(columns, AbortSignal.abort())).toEqual({
    valid: 'unknown',
    reason: 'the check was interrupted after 0 keys',
  });
});

it.each([
  ['the latest value', 2, 'valid', undefined],
  ['a stale value', 1, 'valid', false],
  ['nothing', -1, 'valid', false],
  ['a value that is put later', 3, 'invalid', undefined],
  ["another key's value", 4, 'invalid', undefined],
  ['a damaged value', -2, 'invalid', undefined],
])('a cache that returns %s (%i) is %s', async (_, found, valid, isLinearizable) => {
  const columns = columnsOf((encoder) => {
    const put = (value: number, key = 0): void => {
      encoder.invoke(write, by(1, value, key));
      encoder.ok(write, 1, -1);
    };
    put(4, 9);
    put(1);
    put(2);
    encoder.invoke(read, by(0));
    encoder.ok(read, 0, found);
    put(3);
  });
  const load = { keys: 1, opsPerKey: 1, readRatio: 0, concurrency: 1 };
  const checker = rw.checker({ ...load, checkerOptions: { staleReads: 'cache' } });
  const verdict = await checkColumns(columns, undefined, {
    name: 'a cache',
    check: (events) => checker.check(historyOf(events)),
  });
  expect([verdict.valid, verdict.isLinearizable]).toEqual([valid, isLinearizable]);
});

it.each([
  ['every key', [1, 2], 'valid'],
  ['no second key', [1, -1], 'invalid'],
])('a scan that finds %s (%j) is %s', async (_, results, valid) => {
  const columns = columnsOf((encoder) => {
    for (const key of [0, 1]) {
      encoder.invoke(write, by(1, key + 1, key));
      encoder.ok(write, 1, -1);
    }
    encoder.invoke(encodeTag('scan'), by(0));
    const sentNs = encoder.lastNs;
    // A write during the scan need not be visible.
    encoder.invoke(write, by(1, 3, 1));
    encoder.ok(write, 1, -1);
    encoder.ok(encodeTag('scan'), 0, -1);
    encoder.scanned({ index: 0, key: 0, sentNs }, results);
  });
  expect((await checkColumns(columns)).valid).toBe(valid);
});
