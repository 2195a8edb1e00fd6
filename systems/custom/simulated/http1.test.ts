import { Agent } from 'node:http';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Address } from '../../../core/cluster/cluster.ts';
import { type Rng, rngOf } from '../../../core/math/rng.ts';
import type { ConnectionEvents, VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { type Exchange, sendRequest } from '../clients/http-exchange.ts';
import { VirtualAgent } from './http1.ts';
import { connectVirtually } from './socket.ts';

const responses = [
  'HTTP/1.1 200 OK\r\nContent-Length: 5\r\nX-A:  1 \r\nx-a: 2\r\n\r\n"\xc3\xa9a"',
  'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\n\xc3\r\nA\r\n\xa9123456789\r\n0\r\nT: 1\r\n\r\n',
  'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204\r\n\r\n',
  'HTTP/1.1 503 No\r\nConnection: close\r\nContent-Length: 0\r\n\r\n',
  'HTTP/1.0 200 OK\r\nConnection: Keep-Alive\r\nContent-Length: 1\r\n\r\n7',
  'HTTP/1.0 200 OK\r\nContent-Length: 1\r\n\r\n7',
  'HTTP/1.0 200 OK\r\n\r\n1234',
  'HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n12',
  'HTTP/1.1 200 OK\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
  'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n12\r\n0\r\n\r\n',
  'HTTP/1.1 200 OK\r\nno colon\r\n\r\n',
  'HTTP/1.1 200 OK\r\nX-A: Mixed Case\r\nContent-Length: 0\r\n\r\n',
  '-ERR unknown command\r\n',
];

/** Sends three requests to a server whose behavior is drawn, and returns all that both sides saw. */
async function converse(rng: Rng, createAgent: (network: VirtualNetwork) => Exchange['agent']) {
  const connections: { events: ConnectionEvents; isNew: boolean; isClosed: boolean }[] = [];
  let written = '';
  const connect: VirtualNetwork['connect'] = (_host, _port, events) => {
    const connection = { events, isNew: true, isClosed: false };
    const close = () => void (connection.isClosed = true);
    connections.push(connection);
    return { write: (bytes) => void (written += Buffer.from(bytes).toString()), end: close, close };
  };
  const agent = createAgent({ connect } as VirtualNetwork);
  const seen = [];
  for (let turn = 0; turn < 3; turn++) {
    written = '';
    const deadline = new AbortController();
    const request = {
      method: rng.pick(['GET', 'PUT']),
      path: '/k é',
      body: rng.pick([undefined, '"é"']),
      headers: rng.pick<Record<string, string>>([
        {},
        { 'Content-Type': 'a/b' },
        { 'Transfer-Encoding': 'chunked' },
      ]),
    };
    const reply = sendRequest(
      { host: '10.0.0.1', port: 81 },
      { ...request, agent, signal: deadline.signal },
      undefined,
    );
    await setImmediate();
    const server = connections.at(-1)!;
    const act = async (step: (events: ConnectionEvents) => void) => {
      if (!server.isClosed) step(server.events);
      await setImmediate();
    };
    const isRefused = rng.float() < 0.1 && server.isNew;
    if (server.isNew)
      await act((events) => (isRefused ? events.error('ECONNREFUSED') : events.open()));
    server.isNew = false;
    const whole = Buffer.from(rng.pick(responses), 'latin1');
    // Only `node:http` rejects another protocol before the end of its first line.
    const isCut = rng.float() < 0.3;
    const bytes = whole.subarray(0, isCut ? rng.int(2, whole.length) : undefined);
    const at = rng.int(1, bytes.length - 1);
    for (const part of [bytes.subarray(0, at), bytes.subarray(at)])
      await act((events) => events.data(part));
    if (rng.float() < 0.4 || isCut) await act((events) => events.end());
    deadline.abort();
    const lines = isRefused ? [] : written.split('\r\n').sort();
    seen.push({ ...(await reply), error: undefined, lines, connections: connections.length });
    await setImmediate();
  }
  agent.destroy();
  return seen;
}

it('the HTTP client of the simulator sends, reads and reconnects as node:http does', async () => {
  const kinds = new Set<string>();
  for (let seed = 0; seed < 200; seed++) {
    const expected = await converse(rngOf(seed, 'server'), (network) =>
      Object.assign(new Agent({ keepAlive: true }), {
        createConnection: (to: unknown) => connectVirtually(network, to as Address),
      }),
    );
    expect(
      await converse(rngOf(seed, 'server'), (network) => new VirtualAgent(network)),
      `seed ${seed}`,
    ).toEqual(expected);
    for (const { kind } of expected) kinds.add(kind);
  }
  expect(kinds).toEqual(new Set(['answer', 'unsent', 'late', 'lost']));
});
