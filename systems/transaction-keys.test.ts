import { expect, it } from 'vitest';
import type { Node } from '../core/cluster/cluster.ts';
import type { Op, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { ConnectOptions, System } from '../core/system/system.ts';
import { withTransactionKeys } from './transaction-keys.ts';

/** Sends an operation to a client that responds with `result`. Resolves with the value that it got, and the outcome. */
async function send(op: Op, result: Json): Promise<readonly [Json, Outcome]> {
  let sent: Json = null;
  const invoke = ({ value }: Op): Promise<Outcome> => {
    sent = value;
    return Promise.resolve({ phase: 'ok', value: result });
  };
  const system = { driver: { connect: () => Promise.resolve({ invoke }) } } as unknown as System;
  const client = await withTransactionKeys(system).driver.connect({} as Node, {} as ConnectOptions);
  const outcome = await client.invoke(op);
  return [sent, outcome];
}

it.each<[Op, Json, Json, Json]>([
  [
    { op: 'txn', key: 500, value: [['r', 2, null]] },
    [['r', 502, null]],
    [['r', '502', 9]],
    [['r', 2, 9]],
  ],
  [
    { op: 'txn', key: 'a-', value: [['w', 2, 1]] },
    [['w', 'a-2', 1]],
    [['w', 'a-2', 1]],
    [['w', 2, 1]],
  ],
  [{ op: 'open-accounts', key: 500, value: { 0: 7 } }, { 500: 7 }, null, { 0: 7 }],
  [
    { op: 'transfer', key: 500, value: { from: 0, to: 1, amount: 3 } },
    { from: 500, to: 501, amount: 3 },
    true,
    { from: 0, to: 1, amount: 3 },
  ],
  [{ op: 'read-accounts', key: 500, value: [0] }, [500], { 0: 1, 500: 7, 503: 2 }, { 0: 7, 3: 2 }],
  [{ op: 'read-accounts', value: [0] }, [0], { 0: 7, 2100000000: 5 }, { 0: 7 }],
])('%j is sent as %j, and its result %j becomes %j', async (op, sent, result, value) => {
  expect(await send(op, result)).toEqual([sent, { phase: 'ok', value }]);
});

it('an array with the balances of further accounts is not understood', async () => {
  const [, outcome] = await send({ op: 'read-accounts', key: 500, value: [0] }, [1, 7]);
  expect(outcome).toMatchObject({ phase: 'fail', reason: 'unclear', isUnparsed: true });
});
