import { expect, it } from 'vitest';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Client } from '../../core/system/system.ts';
import { createKeyGuard } from './key-guard.ts';

function table(rows: Readonly<Record<number, Json>>) {
  const values = new Map(Object.entries(rows));
  const asked: string[] = [];
  const state = { isDown: false };
  const client: Client = {
    invoke({ op, key, value }): Promise<Outcome> {
      asked.push(`${op} ${key ?? ''}`);
      if (state.isDown) {
        return Promise.resolve({ phase: 'fail', reason: 'timeout', error: 'too late' });
      }
      if (op === 'write') values.set(String(key), value);
      return Promise.resolve({ phase: 'ok', value: values.get(String(key)) ?? null });
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  return { client, asked, values, state };
}

const write = (key: number): Op => ({ op: 'write', key, value: 1 });

it('reads a key once before its first operation, except those checked before the run', async () => {
  const { client, asked } = table({});
  const send = createKeyGuard(100_000, (value) => value === null);
  await Promise.all([send(client, write(100_100)), send(client, write(100_100))]);
  await send(client, write(100_099));
  expect(asked).toEqual(['read 100100', 'write 100100', 'write 100100', 'write 100099']);
});

it('leaves existing rows unchanged, also in transactions', async () => {
  const { client, values } = table({ 100_200: 'red' });
  const send = createKeyGuard(100_000, (value) => value === null);
  const txn: Op = { op: 'txn', key: 100_000, value: [['w', 200, 1]] };
  for (const op of [write(100_200), { ...write(100_200), op: 'read' }, txn]) {
    expect(await send(client, op)).toMatchObject({ phase: 'fail', reason: 'refused' });
  }
  expect([...values]).toEqual([['100200', 'red']]);
});

it('sends nothing to a key that could not be read, and reads it again the next time', async () => {
  const { client, asked, state } = table({});
  const send = createKeyGuard(0, (value) => value === null);
  state.isDown = true;
  expect(await send(client, write(500))).toMatchObject({ phase: 'fail', reason: 'unreachable' });
  state.isDown = false;
  expect(await send(client, write(500))).toMatchObject({ phase: 'ok' });
  expect(asked).toEqual(['read 500', 'read 500', 'write 500']);
});

it('checks upcoming keys along with reads, so that their first write needs no read', async () => {
  const { client, asked, values } = table({ 101: 'red' });
  const send = createKeyGuard(0, (value) => value === null);
  const read: Op = { op: 'read', key: 99, value: null };
  for (const op of [read, read, write(100), write(101)]) await send(client, op);
  expect(asked).toEqual(['read 100', 'read 99', 'read 101', 'read 99', 'write 100']);
  expect(values.get('101')).toBe('red');
});
