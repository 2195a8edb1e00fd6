import { afterAll, expect, it } from 'vitest';
import type { Op } from '../../core/history/event.ts';
import { createFunctionClient } from './clients/function-client.ts';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import { DataLoss, type Operations } from './operations.ts';
import { createClientOptions } from './testing/loopback.ts';
import { oddServer } from './testing/odd-server.ts';
import { withTransactions } from './transactions.ts';

const server = await oddServer();
afterAll(() => server[Symbol.asyncDispose]());

/** An in-memory store that applies transactions on commit, and records all calls. */
function store(commit: () => unknown = () => undefined) {
  const committed = new Map<string, unknown>();
  const log: string[] = [];
  const operations: Operations<Map<string, unknown>> = {
    open: () => (log.push('open'), new Map()),
    close: () => log.push('close'),
    read: ({ key }, { connection }) => connection.get(key) ?? committed.get(key) ?? null,
    write({ key, value }, { connection }) {
      if (value === 'bad') throw new DefiniteFailure('no such value');
      if (value === 'lost') throw new DataLoss('no such page');
      connection.set(key, value);
    },
    append: ({ key, value }, { connection }) =>
      connection.set(key, [...((connection.get(key) ?? committed.get(key) ?? []) as []), value]),
    async transaction(steps, { connection }) {
      connection.clear();
      await steps();
      await commit();
      for (const [key, value] of connection) committed.set(key, value);
      log.push('commit');
    },
  };
  return { committed, log, operations: operations as Operations<unknown> };
}

async function outcomesOf(
  { operations }: Pick<ReturnType<typeof store>, 'operations'>,
  ...ops: Op[]
) {
  await using client = createFunctionClient(operations, createClientOptions(server.port));
  const outcomes = [];
  for (const op of ops) outcomes.push(await client.invoke(op));
  return outcomes;
}

const txn = (...value: readonly (readonly [string, number, string | number | null])[]): Op => ({
  op: 'txn',
  value,
});

it('runs the steps of a transaction with the client’s functions, between begin and commit', async () => {
  const own = store();
  const steps = txn(['append', 1, 7], ['r', 1, null], ['w', 2, 8], ['r', 3, null]);
  expect(await outcomesOf(own, steps)).toEqual([
    {
      phase: 'ok',
      value: [
        ['append', 1, 7],
        ['r', 1, [7]],
        ['w', 2, 8],
        ['r', 3, null],
      ],
    },
  ]);
  expect(own.log).toEqual(['open', 'commit', 'close']);
});

it('offsets keys past those of earlier runs', async () => {
  const own = store();
  await outcomesOf(
    own,
    { ...txn(['w', 2, 8]), key: 100_000 },
    { ...txn(['w', 2, 8]), key: 'run-' },
  );
  expect([...own.committed.keys()]).toEqual(['100002', 'run-2']);
});

it('transfers money only if the balance is sufficient', async () => {
  const transfer = (amount: number): Op => ({ op: 'transfer', value: { from: 0, to: 1, amount } });
  const outcomes = await outcomesOf(
    store(),
    { op: 'open-accounts', value: { 0: 10, 1: 10 } },
    transfer(7),
    transfer(7),
    { op: 'read-accounts', value: [0, 1] },
  );
  expect(outcomes).toMatchObject([
    { phase: 'ok' },
    { phase: 'ok' },
    { phase: 'fail', reason: 'mismatch' },
    { phase: 'ok', value: { 0: 3, 1: 17 } },
  ]);
});

it('fails definitely if a step fails, and closes the connection to roll back', async () => {
  const own = store();
  const outcomes = await outcomesOf(own, txn(['w', 1, 5], ['w', 2, 'bad']), txn(['r', 1, null]));
  expect(outcomes).toMatchObject([
    { phase: 'fail', reason: 'refused', error: 'no such value' },
    { phase: 'ok', value: [['r', 1, null]] },
  ]);
  expect(own.log).toEqual(['open', 'close', 'open', 'commit', 'close']);
});

it('reports the data that a step finds lost, and rolls back', async () => {
  const own = store();
  const [outcome] = await outcomesOf(own, txn(['w', 1, 'lost']), txn(['r', 1, null]));
  expect(outcome).toMatchObject({ reason: 'data-loss', error: 'no such page' });
  expect(own.log).toEqual(['open', 'close', 'open', 'commit', 'close']);
});

it.each([
  ['indeterminate if the commit got no response', new Error('gone'), 'info'],
  ['failed if the server rejects the commit', new DefiniteFailure('conflict'), 'fail'],
])('is %s', async (_, error, phase) => {
  const own = store(() => Promise.reject(error));
  expect(await outcomesOf(own, txn(['w', 1, 5]))).toMatchObject([{ phase, error: error.message }]);
});

it('is indeterminate if the function does not await its steps', async () => {
  const { operations } = store();
  const hasty = { ...operations, transaction: (steps: () => Promise<void>) => void steps() };
  expect(await outcomesOf({ operations: hasty }, txn(['w', 1, 5]))).toMatchObject([
    { phase: 'info', error: expect.stringContaining('does it await them') as string },
  ]);
});

it('is available if the client has the required operations', () => {
  const bank = ['open-accounts', 'transfer', 'read-accounts'];
  const registers = ['read', 'write'];
  const lists = [...registers, 'append'];
  expect(withTransactions(lists)).toEqual(lists);
  expect(withTransactions(['transaction', ...registers])).toEqual([...registers, ...bank]);
  expect(withTransactions(['transaction', ...lists])).toEqual([...lists, 'txn', ...bank]);
});
