import { expect, it } from 'vitest';
import { checkOne } from '../testing/check-text.ts';

type Row = readonly [process: number, f: string, value: unknown];

const eventsOf = (rows: readonly Row[]): readonly object[] =>
  rows.flatMap(([process, f, value]) => [
    { process, type: 'invoke', f, value: f === 'read' ? null : value },
    { process, type: 'ok', f, value },
  ]);

const values = [31, 42, 53, 64, 75, 86, 97, 108, 119, 130];
const writer = values.map((value): Row => [0, 'write', value]);
const reader = values.map((value): Row => [1, 'read', value]);

it('reports no violation based on the order of concatenated client logs without times', async () => {
  const events = eventsOf([...writer, ...reader]);
  const { verdict } = await checkOne({ events });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.summary).toMatch(
    /^the file concatenates the logs of several clients and has no times/,
  );
  expect((await checkOne({ events, sort: 'no' })).verdict.valid).toBe('invalid');
});

it('trusts the order of a short, handwritten history', async () => {
  const events = eventsOf([...writer.slice(0, 3), ...reader.slice(0, 3)]);
  expect((await checkOne({ events })).verdict.valid).toBe('invalid');
});

it('trusts the order if clients are interleaved', async () => {
  const events = eventsOf([...writer, ...reader, [0, 'write', 141]]);
  expect((await checkOne({ events })).verdict.valid).toBe('invalid');
});

it('notes that the operations of other clients may be missing', async () => {
  const { verdict, notes } = await checkOne({ events: eventsOf(reader) });
  expect(verdict.valid).toBe('invalid');
  expect(notes.join()).toContain('check them together: cat FILES | dtest check -');
});
