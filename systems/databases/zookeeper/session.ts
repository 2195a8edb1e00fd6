import { type Socket, connect } from 'node:net';
import {
  type Reader,
  encodeBuffer,
  encodeBoolean,
  encodeInt,
  encodeLong,
  createReader,
  encodeString,
} from './jute.ts';
import type { Address } from '../types.ts';

/**
 * A session with one server. It implements the wire protocol directly, because no maintained
 * Node.js library has `sync`. If the client is silent for the length of the lease, the cluster
 * expires the session and deletes its ephemeral znodes.
 */
export interface Session {
  isOpen(): boolean;
  /** Creates a znode and returns its path, including the sequence number if it has one. */
  create(path: string, data: string, kind?: NodeKind): Promise<string>;
  delete(path: string): Promise<void>;
  read(path: string): Promise<{ readonly data: string; readonly version: number }>;
  /** Writes only if the znode has this version. -1 matches any version. */
  write(path: string, data: string, version: number): Promise<void>;
  childrenOf(path: string): Promise<readonly string[]>;
  /** Resolves when the znode is changed or deleted, or immediately if it does not exist. */
  change(path: string): Promise<void>;
  /** Makes the server catch up with its leader. */
  sync(path: string): Promise<void>;
  /** Keeps the session alive. */
  ping(): void;
  /** Closes the session without waiting for it to expire. */
  end(): Promise<void>;
  close(): void;
}

/** `lasting` is a persistent znode, and `numbered` an ephemeral sequential one. */
export type NodeKind = 'lasting' | 'numbered';

/** An error response from the server. The request had no effect. */
export class Refusal extends Error {
  readonly code: number;

  constructor(code: number) {
    super(`ZooKeeper refused with code ${code}`);
    this.code = code;
  }
}

export const refusals = { noNode: -101, badVersion: -103, nodeExists: -110 } as const;

const opcodes = {
  create: 1,
  delete: 2,
  exists: 3,
  read: 4,
  write: 5,
  childrenOf: 8,
  sync: 9,
  ping: 11,
  end: -11,
} as const;

/** Reserved xids of messages that are not responses to a numbered request. */
const reservedXids = { event: -1, ping: -2 };
const createFlags: Readonly<Record<NodeKind, number>> = { lasting: 0, numbered: 3 };
const openToAll = [encodeInt(1), encodeInt(31), encodeString('world'), encodeString('anyone')];
/** The offset of `version` in a `Stat`. */
const versionOffset = 4 * 8;

interface Connection {
  readonly socket: Socket;
  readonly waiting: Map<number, PromiseWithResolvers<Reader>>;
  readonly watches: Map<string, PromiseWithResolvers<undefined>>;
  lastNumber: number;
  closed: Error | null;
}

/** Opens a ZooKeeper session. Rejects if the server does not accept it before the signal aborts. */
export async function openSession(
  { host, port }: Address,
  leaseMs: number,
  signal: AbortSignal,
): Promise<Session> {
  signal.throwIfAborted();
  const socket = connect({ host, port, noDelay: true });
  const connection: Connection = {
    socket,
    waiting: new Map(),
    watches: new Map(),
    lastNumber: 0,
    closed: null,
  };
  const accepted = Promise.withResolvers<Reader>();
  connection.waiting.set(0, accepted);
  const onAbort = (): void => closeConnection(connection, new Error('no session in time'));
  signal.addEventListener('abort', onAbort, { once: true });
  socket.on(
    'data',
    splitFrames((frame) => handleFrame(connection, frame)),
  );
  socket.on('error', (error) => closeConnection(connection, error));
  socket.on('close', () =>
    closeConnection(connection, new Error('the server closed the connection')),
  );
  const noPassword = encodeBuffer(Buffer.alloc(16));
  send(
    connection,
    encodeInt(0),
    encodeLong(0n),
    encodeInt(leaseMs),
    encodeLong(0n),
    noPassword,
    encodeBoolean(false),
  );
  try {
    await accepted.promise;
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
  return createSession(connection);
}

function createSession(connection: Connection): Session {
  const execute = async (type: number, ...fields: readonly Buffer[]): Promise<void> => {
    await request(connection, type, ...fields);
  };
  return {
    isOpen: () => connection.closed === null,
    async create(at, data, kind = 'lasting') {
      const fields = [
        encodeString(at),
        encodeString(data),
        ...openToAll,
        encodeInt(createFlags[kind]),
      ];
      return (await request(connection, opcodes.create, ...fields)).text();
    },
    delete: (at) => execute(opcodes.delete, encodeString(at), encodeInt(-1)),
    async read(at) {
      const response = await request(
        connection,
        opcodes.read,
        encodeString(at),
        encodeBoolean(false),
      );
      const data = response.text();
      response.skip(versionOffset);
      return { data, version: response.int() };
    },
    write: (at, data, version) =>
      execute(opcodes.write, encodeString(at), encodeString(data), encodeInt(version)),
    async childrenOf(at) {
      return (
        await request(connection, opcodes.childrenOf, encodeString(at), encodeBoolean(false))
      ).texts();
    },
    async change(at) {
      const watch = Promise.withResolvers<undefined>();
      connection.watches.set(at, watch);
      try {
        await request(connection, opcodes.exists, encodeString(at), encodeBoolean(true));
        await watch.promise;
      } catch (error) {
        if (!isRefusal(error, 'noNode')) throw error;
      } finally {
        connection.watches.delete(at);
      }
    },
    sync: (at) => execute(opcodes.sync, encodeString(at)),
    ping: () => send(connection, encodeInt(reservedXids.ping), encodeInt(opcodes.ping)),
    end: () => execute(opcodes.end),
    close: () => closeConnection(connection, new Error('this client closed the connection')),
  };
}

/** Whether the error is the ZooKeeper error response of this name. */
export function isRefusal(error: unknown, name: keyof typeof refusals): boolean {
  return error instanceof Refusal && error.code === refusals[name];
}

async function request(
  connection: Connection,
  type: number,
  ...fields: readonly Buffer[]
): Promise<Reader> {
  if (connection.closed !== null) throw connection.closed;
  const number = ++connection.lastNumber;
  const response = Promise.withResolvers<Reader>();
  connection.waiting.set(number, response);
  send(connection, encodeInt(number), encodeInt(type), ...fields);
  return response.promise;
}

function send({ socket }: Connection, ...fields: readonly Buffer[]): void {
  socket.write(encodeBuffer(Buffer.concat(fields)));
}

function handleFrame(connection: Connection, frame: Buffer): void {
  const response = createReader(frame);
  const opening = connection.waiting.get(0);
  if (opening !== undefined) {
    connection.waiting.delete(0);
    opening.resolve(response);
    return;
  }
  const number = response.int();
  response.skip(8);
  const code = response.int();
  if (number === reservedXids.event) {
    response.skip(8);
    connection.watches.get(response.text())?.resolve(undefined);
  }
  const pending = connection.waiting.get(number);
  connection.waiting.delete(number);
  if (code === 0) pending?.resolve(response);
  else pending?.reject(new Refusal(code));
}

function closeConnection(connection: Connection, error: Error): void {
  if (connection.closed !== null) return;
  connection.closed = error;
  connection.socket.destroy();
  for (const each of [...connection.waiting.values(), ...connection.watches.values()]) {
    each.promise.catch(() => undefined);
    each.reject(error);
  }
}

/** Creates a data listener that calls `onFrame` with each complete message. */
function splitFrames(onFrame: (frame: Buffer) => void): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (chunk) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      const end = 4 + rest.readInt32BE(0);
      const frame = rest.subarray(4, end);
      rest = rest.subarray(end);
      onFrame(frame);
    }
  };
}
