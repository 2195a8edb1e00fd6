import { createServer } from 'node:http';
import { afterAll, describe, expect, it } from 'vitest';
import type { Op } from '../../../core/history/event.ts';
import type { SystemDefinition } from '../definition.ts';
import { http } from './http-requests.ts';
import { DataLoss } from '../operations.ts';
import { attachSystem } from '../testing/attached-system.ts';
import { listen } from '../testing/loopback.ts';

/** Responds with the headers of the request. */
const server = createServer((request, response) => response.end(JSON.stringify(request.headers)));
const port = await listen(server);
afterAll(() => server[Symbol.asyncDispose]());

async function invoke(client: SystemDefinition<unknown>['client'], op: Op) {
  return (await attachSystem({ addresses: [`127.0.0.1:${port}`], client })).invoke(op);
}

const read = { op: 'read', key: 7, value: null };
const write = { op: 'write', key: 7, value: 1 };

describe('computed headers', () => {
  it('see the request and the arguments', async () => {
    const client = http(
      {
        read: {
          request: 'GET /kv/{key}',
          headers: ({ args }) => ({ 'x-args': JSON.stringify(args) }),
        },
      },
      {
        headers: ({ method, url, body }) => ({
          'x-line': `${method} ${new URL(url).pathname}`,
          'x-body': body,
        }),
      },
    );
    const outcome = await invoke(client, read);
    expect(outcome).toMatchObject({ value: { 'x-args': '{"key":"7"}', 'x-line': 'GET /kv/7' } });
    expect(outcome).not.toHaveProperty(['value', 'x-body']);
  });

  it('make a write fail if they are invalid, since nothing was sent', async () => {
    const client = http({ write: 'PUT /kv/{key}' }, { headers: () => ({ 'x-line': 'a\nb' }) });
    expect(await invoke(client, write)).toMatchObject({ phase: 'fail', reason: 'refused' });
  });
});

describe('a client of functions', () => {
  it('records its exchanges, also one without a response', async () => {
    const outcome = await invoke(
      {
        write(_, { record }) {
          record('BEGIN');
          record('BEGIN', { ok: true });
          record(['SET', 7]);
          throw new Error('reset');
        },
      },
      write,
    );
    expect(outcome.raw).toEqual({
      request: 'BEGIN; ["SET",7]',
      response: '{"ok":true}; (no response)',
    });
  });

  it('reports lost data, which leaves an update indeterminate', async () => {
    const lose = () => Promise.reject(new DataLoss('no such chunk'));
    const client = { read: lose, write: lose };
    expect(await invoke(client, read)).toMatchObject({ phase: 'fail', reason: 'data-loss' });
    expect(await invoke(client, write)).toMatchObject({ phase: 'info', reason: 'data-loss' });
  });
});
