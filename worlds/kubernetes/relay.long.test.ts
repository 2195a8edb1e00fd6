import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { loopback, reservePorts } from '../local/ports.ts';
import { createClientPorts } from './client-ports.ts';
import { createRelay, getRelayCommand } from './relay.ts';

/** Runs the pod's end of the relay on this machine, between a client port and a server. */
async function startRelay(onConnection: (socket: Socket) => void) {
  const [program = '', ...args] = getRelayCommand();
  const child = execa(program, args, { buffer: false, reject: false });
  const relay = createRelay(child.stdin, child.stdout);
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => undefined);
    onConnection(socket);
  });
  const reserved = await reservePorts(2);
  const [localPort = 0, serverPort = 0] = reserved.ports;
  await once(server.listen(serverPort, loopback), 'listening');
  const { port } = server.address() as AddressInfo;
  const ports = createClientPorts(relay, [{ name: 'http', port, reachedBy: 'both' }], [localPort]);
  await ports.open(loopback);
  onTestFinished(async () => {
    ports.reset();
    server.close();
    child.stdin.end();
    await child;
    await reserved[Symbol.asyncDispose]();
  });
  const dial = (): Socket => connect({ host: loopback, port: localPort, allowHalfOpen: true });
  return { server, ports, dial };
}

async function waitForError(socket: Socket): Promise<unknown> {
  const [error] = (await once(socket.resume(), 'error')) as [NodeJS.ErrnoException];
  return error.code;
}

describe.skipIf(!isLinux())('the client relay', () => {
  it('keeps the bytes of concurrent connections intact and apart', async () => {
    const { dial } = await startRelay((socket) => socket.pipe(socket));
    const echoes = [0, 1, 70_000, 2_000_000].map(async (size) => {
      const sent = randomBytes(size);
      return (await buffer(dial().end(sent))).equals(sent);
    });
    expect(await Promise.all(echoes)).toEqual([true, true, true, true]);
  });

  it.each(['client', 'server'])(
    'holds back a %s whose peer does not read, and still serves other connections',
    async (sender) => {
      const accepted: Socket[] = [];
      const { dial } = await startRelay((socket) => {
        if (accepted.push(socket) > 1) socket.pipe(socket);
      });
      const client = dial().on('error', () => undefined);
      const server = await eventually('the connection', () => accepted[0]);
      const [from, to] = sender === 'client' ? [client, server] : [server, client];
      // Far more than the kernel's buffers hold.
      const size = 32 << 20;
      from.end(Buffer.alloc(size));
      const other = Buffer.alloc(size, 1);
      expect((await buffer(dial().end(other))).equals(other)).toBe(true);
      expect(from.writableFinished).toBe(false);
      expect((await buffer(to)).length).toBe(size);
    },
  );

  it('delivers a response that follows the end of the request', async () => {
    const { dial } = await startRelay((socket) =>
      socket.resume().on('end', () => socket.end('done')),
    );
    expect(await text(dial().end('request'))).toBe('done');
  });

  it('passes a reset on to the client', async () => {
    const { dial, ports } = await startRelay((socket) =>
      socket.once('data', () => socket.resetAndDestroy()),
    );
    const client = dial();
    client.write('request');
    expect(await waitForError(client)).toBe('ECONNRESET');
    expect(ports.isOpen()).toBe(true);
  });

  it('refuses connections once the node has refused one, until it is opened again', async () => {
    const { dial, ports, server } = await startRelay((socket) => socket.end('back'));
    const { port } = server.address() as AddressInfo;
    await once(server.close(), 'close');
    expect(await waitForError(dial())).toBe('ECONNRESET');
    expect(await waitForError(dial())).toBe('ECONNREFUSED');
    await once(server.listen(port, loopback), 'listening');
    await ports.open(loopback);
    expect(await text(dial())).toBe('back');
  });
});
