import { expect, it } from 'vitest';
import { check } from '../../commands/check/check.ts';

const events = (rows: readonly (readonly [f: string, value: unknown, answer: unknown])[]) =>
  rows.flatMap(([f, value, answer], process) => [
    { process, type: 'invoke', f, value },
    { process, type: 'ok', f, value: answer },
  ]);

const stale = events([
  ['write', 6, 6],
  ['read', null, null],
]);

it('treats a read of null as indeterminate with --nil-reads unknown, as Knossos does', async () => {
  expect((await check({ events: stale })).valid).toBe('invalid');
  const seen = events([
    ['write', 6, 6],
    ['read', null, null],
    ['read', null, 6],
  ]);
  expect((await check({ events: seen, nilReads: 'unknown' })).valid).toBe('valid');
  // No successful read remains.
  expect((await check({ events: stale, nilReads: 'unknown' })).valid).toBe('unknown');
});

it('renames operations with --rename', async () => {
  const added = events([
    ['insert-row', 6, 6],
    ['scan', null, [6]],
  ]);
  const rename = 'insert-row=add,scan=read';
  const { files } = await check({ events: added, rename });
  expect(files[0]).toMatchObject({ checkers: ['set-full'], verdict: { valid: 'valid' } });
  await expect(check({ events: added, rename: 'scan' })).rejects.toThrow(
    'expected --rename as write-set=add, got "scan"',
  );
});

it('does not infer a register from scalar writes and list reads', async () => {
  const mixed = events([
    ['write', 6, 6],
    ['read', null, [6]],
  ]);
  await expect(check({ events: mixed })).rejects.toThrow('--rename write=add');
  expect((await check({ events: mixed, rename: 'write=add' })).valid).toBe('valid');
});

const keyed = (rows: readonly (readonly [f: string, key: string, value: unknown])[]) =>
  rows.flatMap(([f, key, value], process) => [
    { process, type: 'invoke', f, key, value: f === 'read' ? null : value },
    { process, type: 'ok', f, key, value },
  ]);

const begunBefore = keyed([
  ['read', 'a', 41],
  ['read', 'b', 52],
  ['write', 'a', 3],
  ['read', 'b', 52],
]);

it('suggests an initial value if that explains every violation', async () => {
  const summaryOf = async (events: readonly object[]): Promise<unknown> =>
    (await check({ events })).files.map(
      (file) => 'verdict' in file && [file.verdict.summary, ...file.notes].join(),
    )[0];
  expect(await summaryOf(begunBefore)).toMatch(/disappears with --first-values unknown/);
  expect(await summaryOf(begunBefore.slice(0, 2))).toMatch(/disappears with --init 41/);
  const late = keyed([
    ['write', 'a', 3],
    ['read', 'a', 41],
  ]);
  expect(await summaryOf(late)).toMatch(/^not linearizable(?!.*disappears)/);
});

it('starts each key with the given value, or with the value read before any write', async () => {
  const valid = async (events: readonly object[], firstValues: string): Promise<string> =>
    (await check({ events, firstValues })).valid;
  expect(await valid(begunBefore, 'unknown')).toBe('valid');
  expect(await valid(begunBefore, '{"a": 41, "b": 52}')).toBe('valid');
  expect(await valid(begunBefore, '{"a": 41, "b": 53}')).toBe('invalid');
  const back = keyed([
    ['read', 'a', 41],
    ['write', 'a', 3],
    ['read', 'a', 41],
  ]);
  expect(await valid(back, 'unknown')).toBe('invalid');
  await expect(valid(back, 'a=41')).rejects.toThrow(
    'expected --first-values as unknown, or as JSON',
  );
});
