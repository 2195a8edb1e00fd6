import { expect, it } from 'vitest';
import { type CheckOptions, type CheckedFile, check } from '../../index.ts';

type Row = readonly [process: number, f: string, value: unknown];

const eventsOf = (rows: readonly Row[]): readonly object[] =>
  rows.flatMap(([process, f, value]) => [
    { process, type: 'invoke', f, value: f === 'read' ? null : value },
    { process, type: 'ok', f, value },
  ]);

async function checkWith(call: CheckOptions): Promise<CheckedFile> {
  const [file] = (await check(call)).files;
  if (file === undefined || !('verdict' in file)) throw new Error('expected a verdict');
  return file;
}

const values = [31, 42, 53, 64, 75, 86, 97, 108, 119, 130];
const writer = values.map((value): Row => [0, 'write', value]);
const reader = values.map((value): Row => [1, 'read', value]);

it('reports no violation based on the order of concatenated client logs without times', async () => {
  const events = eventsOf([...writer, ...reader]);
  const { verdict } = await checkWith({ events });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.summary).toMatch(
    /^the file concatenates the logs of several clients and has no times/,
  );
  expect((await checkWith({ events, sort: 'no' })).verdict.valid).toBe('invalid');
});

it('trusts the order of a short, handwritten history', async () => {
  const events = eventsOf([...writer.slice(0, 3), ...reader.slice(0, 3)]);
  expect((await checkWith({ events })).verdict.valid).toBe('invalid');
});

it('trusts the order if clients are interleaved', async () => {
  const events = eventsOf([...writer, ...reader, [0, 'write', 141]]);
  expect((await checkWith({ events })).verdict.valid).toBe('invalid');
});

it('notes that the operations of other clients may be missing', async () => {
  const { verdict, notes } = await checkWith({ events: eventsOf(reader) });
  expect(verdict.valid).toBe('invalid');
  expect(notes.join()).toContain('check them together: cat FILES | dtest check -');
});
