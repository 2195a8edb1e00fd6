/*
 * Carries all client connections over the standard streams of one `kubectl exec`, into a pod that
 * no fault targets. `kubectl port-forward` would exit at the first kill, and bypass firewall rules.
 *
 * A frame is a kind (1 byte), a connection ID, a length (4 bytes each) and a body. Each end stops
 * reading from a connection while a window of its data is unacknowledged, so a slow connection
 * neither fills memory nor delays the others.
 */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import type { Address } from '../../core/cluster/cluster.ts';
import { resetSocket } from '../shared/sockets.ts';

export interface Relay {
  /** Whether the other end has started. */
  isReady(): boolean;
  /** Connects a socket that allows half-open connections to an address in the cluster. */
  forward(socket: Socket, to: Address, onRefused: () => void): void;
}

const frameKinds = {
  hello: 'h',
  open: 'o',
  data: 'd',
  acknowledge: 'a',
  end: 'e',
  reset: 'r',
  refused: 'n',
} as const;

const headerBytes = 9;
const windowBytes = 256 * 1024;

/** Returns the command that runs the other end. */
export function getRelayCommand(): readonly string[] {
  // The arguments of `kubectl exec` travel in a URL, so the program follows on standard input.
  const loader = `my $code = ''; sysread(STDIN, $code, $ARGV[1] - length $code, length $code) or exit 1 while length $code < $ARGV[1]; eval $code; die $@`;
  return ['perl', '-e', loader, String(windowBytes), String(readProgram().length)];
}

function readProgram(): Buffer {
  return readFileSync(join(import.meta.dirname, 'relay.pl'));
}

interface Connection {
  readonly socket: Socket;
  readonly onRefused: () => void;
  unacknowledged: number;
}

/** Creates dtest's end of the relay on the streams of a process that runs `getRelayCommand()`. */
export function createRelay(stdin: Writable, stdout: Readable): Relay {
  const connections = new Map<number, Connection>();
  let lastId = 0;
  let isReady = false;
  const send = (kind: string, id: number, body: Buffer = Buffer.alloc(0)): void => {
    const header = Buffer.alloc(headerBytes);
    header.write(kind);
    header.writeUInt32BE(id, 1);
    header.writeUInt32BE(body.length, 5);
    stdin.write(Buffer.concat([header, body]));
  };
  const receive = (kind: string, id: number, body: Buffer): void => {
    isReady ||= kind === frameKinds.hello;
    const connection = connections.get(id);
    if (connection === undefined) return;
    const { socket } = connection;
    if (kind === frameKinds.data) {
      const count = Buffer.alloc(4);
      count.writeUInt32BE(body.length);
      socket.write(body, () => send(frameKinds.acknowledge, id, count));
    } else if (kind === frameKinds.acknowledge) {
      connection.unacknowledged -= body.readUInt32BE();
      if (connection.unacknowledged < windowBytes) socket.resume();
    } else if (kind === frameKinds.end) {
      socket.end();
    } else {
      connections.delete(id);
      if (kind === frameKinds.refused) connection.onRefused();
      resetSocket(socket);
    }
  };
  readFrames(stdout, receive);
  stdin.write(readProgram());
  return {
    isReady: () => isReady,
    forward(socket, { host, port }, onRefused) {
      const id = ++lastId;
      const connection = { socket, onRefused, unacknowledged: 0 };
      connections.set(id, connection);
      send(frameKinds.open, id, Buffer.from(`${host}:${port}`));
      socket.on('data', (data: Buffer) => {
        send(frameKinds.data, id, data);
        connection.unacknowledged += data.length;
        if (connection.unacknowledged >= windowBytes) socket.pause();
      });
      socket.on('end', () => send(frameKinds.end, id));
      socket.on('error', () => undefined);
      socket.on('close', () => {
        const isOrderly = socket.readableEnded && socket.writableFinished;
        if (connections.delete(id) && !isOrderly) send(frameKinds.reset, id);
      });
    },
  };
}

function readFrames(
  stream: Readable,
  onFrame: (kind: string, id: number, body: Buffer) => void,
): void {
  let pending: Buffer = Buffer.alloc(0);
  stream.on('data', (chunk: Buffer) => {
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    while (pending.length >= headerBytes) {
      const end = headerBytes + pending.readUInt32BE(5);
      if (pending.length < end) return;
      const frame = pending.subarray(0, end);
      pending = pending.subarray(end);
      onFrame(frame.toString('latin1', 0, 1), frame.readUInt32BE(1), frame.subarray(headerBytes));
    }
  });
}
