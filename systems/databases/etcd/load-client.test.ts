import { type Http2Session, type ServerHttp2Stream, createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { OnEnd } from '../../../core/system/load-client.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { createEtcdLoadClient } from './load-client.ts';
import { bytesField, message } from './protobuf.ts';

type Ended = Parameters<OnEnd>;

async function stage() {
  /** Open connections. */
  const sessions = new Set<Http2Session>();
  /** Streams that are waiting for `answer`, oldest first. */
  const asked: ServerHttp2Stream[] = [];
  const server = createServer();
  server.on('session', (session) => {
    sessions.add(session);
    session.on('close', () => sessions.delete(session));
  });
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    stream.resume();
    stream.on('end', () => asked.push(stream));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  onTestFinished(() => void server.close());
  return {
    sessions,
    asked,
    client: () => {
      const ended: Ended[] = [];
      let wake = (): void => undefined;
      const client = createEtcdLoadClient(() => ({ host: '127.0.0.1', port }), false, {
        timeoutMs: 300_000,
        onEnd(...outcome) {
          ended.push(outcome);
          wake();
        },
      });
      onTestFinished(() => client.close());
      return {
        client,
        next: async () => {
          if (ended.length === 0) await new Promise<void>((resolve) => (wake = resolve));
          return ended.shift()!;
        },
      };
    },
  };
}

function answer(stream: ServerHttp2Stream | undefined, body: Uint8Array): void {
  const frame = Buffer.concat([Buffer.from([0, 0, 0, 0, body.length]), body]);
  stream?.respond({ ':status': 200 }, { waitForTrailers: true });
  stream?.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream?.end(frame);
}

const value = (text: string): Uint8Array => message(bytesField(2, bytesField(5, text)));

describe('an etcd load client', () => {
  it('shares a connection with other clients, and gets its own responses', async () => {
    const { asked, sessions, client } = await stage();
    const one = client();
    const other = client();
    one.client.read('a');
    await eventually('a request', () => asked.length === 1);
    other.client.read('b');
    await eventually('a second request', () => asked.length === 2);
    expect(sessions.size).toBe(1);
    answer(asked[1], value('of b'));
    answer(asked[0], value('of a'));
    expect(await other.next()).toEqual(['ok', 'of b', null, null]);
    expect(await one.next()).toEqual(['ok', 'of a', null, null]);
  });

  it('does not mistake a late response for that of the next operation', async () => {
    const { asked, client } = await stage();
    const one = client();
    one.client.write('a', '1');
    await eventually('a request', () => asked.length === 1);
    one.client.abandon('too slow');
    expect(await one.next()).toEqual(['info', null, 'timeout', 'too slow']);
    one.client.read('a');
    await eventually('a second request', () => asked.length === 2);
    answer(asked[0], new Uint8Array(0));
    answer(asked[1], value('2'));
    expect(await one.next()).toEqual(['ok', '2', null, null]);
  });

  it('reports a write as indeterminate if the connection is lost, and reconnects', async () => {
    const { asked, sessions, client } = await stage();
    const one = client();
    one.client.write('a', '1');
    await eventually('a request', () => asked.length === 1);
    for (const session of sessions) session.destroy();
    expect((await one.next())[0]).toBe('info');
    one.client.write('a', '2');
    await eventually('a second request', () => asked.length === 2);
    answer(asked[1], new Uint8Array(0));
    expect(await one.next()).toEqual(['ok', null, null, null]);
  });

  it('fails a read whose response is malformed', async () => {
    const { asked, client } = await stage();
    const one = client();
    one.client.read('a');
    await eventually('a request', () => asked.length === 1);
    answer(asked[0], value('cut off').subarray(0, 5));
    expect((await one.next()).slice(0, 3)).toEqual(['fail', null, 'unclear']);
  });

  it('closes the connection when the last client closes', async () => {
    const { asked, sessions, client } = await stage();
    const one = client();
    const other = client();
    one.client.read('a');
    await eventually('a request', () => asked.length === 1);
    one.client.close();
    expect(sessions.size).toBe(1);
    other.client.close();
    await eventually('the close', () => sessions.size === 0);
  });
});
