import { createServer } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import type { Node } from '../../core/cluster/cluster.ts';
import type { Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { createValuePattern } from '../../core/run/timeline.ts';
import type { ConnectOptions, System } from '../../core/system/system.ts';
import { createHttpClient } from '../../systems/custom/clients/http-client.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createClientOptions, listen } from '../../systems/custom/testing/loopback.ts';
import { drawLengths, withLongValues } from './long-values.ts';

/** Starts a store of one value, which `change` alters on its way out. */
async function openStore(length: number, change: (stored: string) => string, answer = '') {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    void readText(request).then((body) => {
      if (request.method !== 'GET') bodies.push(body);
      response.end(request.method === 'GET' ? change(bodies.at(-1) ?? 'null') : '');
    });
  });
  const options = createClientOptions(await listen(server));
  const requests = http({
    read: `GET /{key}${answer}`,
    write: 'PUT /{key} {value}',
    cas: 'POST /{key} [{from}, {to}]',
  });
  const connect = () => Promise.resolve(createHttpClient(requests, options));
  const system = withLongValues(
    { system: { driver: { connect } } as unknown as System },
    () => length,
  );
  const client = await system.driver.connect({} as Node, {} as ConnectOptions);
  onTestFinished(async () => {
    await client[Symbol.asyncDispose]();
    server.close();
  });
  const send = async (op: Op['op'], value: Json = null): Promise<Json> => {
    const outcome = await client.invoke({ op, key: 1, value });
    return outcome.phase === 'ok' ? outcome.value : outcome.phase;
  };
  return { send, bodies };
}

it.each<[string, (stored: string) => string, Json]>([
  ['an intact text', (stored) => stored, 17],
  ['a text without quotes', (stored) => stored.slice(1, -1), 17],
  ['a cut text', (stored) => `${stored.slice(0, 45)}"`, '17 cut to 44 of 300 bytes'],
  ['a cut that leaves no JSON', (stored) => stored.slice(0, 45), '17 cut to 44 of 300 bytes'],
  [
    'a changed byte',
    (stored) => `${stored.slice(0, 101)}?${stored.slice(102)}`,
    '17 changed after 100 of 300 bytes',
  ],
  ['a longer text', (stored) => `${stored.slice(0, -1)}00"`, '17 with other bytes around it'],
  ['other bytes', () => `"${'x'.repeat(90)}"`, `90 foreign bytes: ${'x'.repeat(20)}`],
  ['a message', () => 'please come back later', 'fail'],
  ['a message that quotes the whole value', (stored) => `stale: ${stored}`, 'fail'],
  ['an empty text that no client wrote', () => '""', 'fail'],
])('reads %s', async (_name, change, expected) => {
  const { send, bodies } = await openStore(300, change);
  expect(await send('write', 17)).toBe(17);
  expect(bodies[0]).toHaveLength(302);
  expect(await send('read')).toBe(expected);
});

it('compares with the same text that it has written', async () => {
  const { send, bodies } = await openStore(40, (stored) => stored);
  await send('write', 5);
  expect(await send('cas', [5, 6])).toEqual([5, 6]);
  expect(bodies[0]).toMatch(createValuePattern('5'));
  expect(bodies[1]).toContain(`[${bodies[0]}, "v-6-`);
});

it('makes only one value of a key empty', async () => {
  const { send, bodies } = await openStore(0, (stored) => stored);
  await send('write', 5);
  expect(await send('read')).toBe(5);
  await send('write', 6);
  expect(await send('read')).toBe(6);
  expect(bodies).toEqual(['""', '6']);
});

it.each([
  ['{"value":""}', 5],
  ['{"value":"","phase":2}', 'fail'],
  ['', 'fail'],
])('takes %j for an empty value only if it can mean nothing else', async (body, expected) => {
  const { send } = await openStore(0, () => body, ' -> value');
  await send('write', 5);
  expect(await send('read')).toBe(expected);
});

it('draws numbers, empty texts, and lengths up to each size', () => {
  const lengths = Array.from({ length: 400 }, (_, number) => drawLengths([0, 20, 1000])(number));
  const classes = lengths.map(
    (length) => length && [10, 21, 500, 1001].findIndex((n) => length < n),
  );
  expect(new Set(classes)).toEqual(new Set([undefined, 0, 1, 3]));
});

it.each<[Op['op'], Json]>([
  ['put-entry', ['ab', 4]],
  ['enqueue', 4],
  ['txn', [['append', 7, 4]]],
])('%s sends its value as a text, and any result returns it as a number', async (op, value) => {
  let stored: Json = null;
  const invoke = (sent: Op) => {
    if (sent.op === op) stored = sent.value;
    return Promise.resolve({ phase: 'ok', value: stored });
  };
  const connect = () => Promise.resolve({ invoke });
  const system = withLongValues(
    { system: { driver: { connect } } as unknown as System },
    () => 70_000,
  );
  const client = await system.driver.connect({} as Node, {} as ConnectOptions);
  expect(await client.invoke({ op, key: 1, value })).toMatchObject({ value });
  expect(JSON.stringify(stored).length).toBeGreaterThan(70_000);
  expect(await client.invoke({ op: 'scan', key: 1, value: null })).toMatchObject({ value });
});

it('sends the arguments of custom updates as texts, and reads texts in any result', async () => {
  let stored: Json = null;
  const invoke = ({ op, value }: Op) => {
    const old = stored;
    if (op === 'swap') stored = value;
    return Promise.resolve({ phase: 'ok', value: old });
  };
  const system = { driver: { connect: () => Promise.resolve({ invoke }) } } as unknown as System;
  const workload = { values: 'registers', reads: ['get'], hasCustomOperations: true } as const;
  const { driver } = withLongValues({ system, workload }, () => 300);
  const client = await driver.connect({} as Node, {} as ConnectOptions);
  await client.invoke({ op: 'swap', key: 1, value: 7 });
  expect(stored).toHaveLength(300);
  expect(await client.invoke({ op: 'swap', key: 1, value: 8 })).toMatchObject({ value: 7 });
  expect(await client.invoke({ op: 'get', key: 1, value: null })).toMatchObject({ value: 8 });
});
