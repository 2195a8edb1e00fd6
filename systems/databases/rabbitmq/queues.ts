import type { EventEmitter } from 'node:events';
import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { ClientTarget, Operations } from '../../custom/operations.ts';
import { formatError } from '../../custom/outcomes.ts';
import { awaitDelivery } from '../await-delivery.ts';
import { loadLibrary } from '../library.ts';
import type { Address } from '../types.ts';

export const amqpLibrary = 'amqplib';
export const user = 'dtest';

/**
 * The part of the library that dtest uses. It is declared here because the library may not be
 * installed at compile time.
 */
interface Library {
  connect(
    url: string,
    socket: object,
  ): Promise<EventEmitter & { createConfirmChannel(): Promise<Channel> }>;
}

interface Channel extends EventEmitter {
  assertQueue(name: string, options: object): Promise<unknown>;
  checkQueue(name: string): Promise<unknown>;
  sendToQueue(
    name: string,
    content: Buffer,
    options: object,
    onConfirm: (error: Error | null) => void,
  ): void;
  get(name: string): Promise<false | { readonly content: Buffer }>;
  ack(message: unknown): void;
}

interface Session {
  readonly channel: Channel;
  readonly declared: Set<string>;
  /** Destroys the socket, because a hung node would never complete the close handshake. */
  close(): void;
}

/** A client's connection. It has no session between a failed `dequeue` and the next operation. */
export interface Rabbitmq {
  session: Session | null;
}

export async function openSession({ host, port }: Address): Promise<Session> {
  const closing = new AbortController();
  const url = `amqp://${user}:${user}@${host}:${port}`;
  const socket = { noDelay: true, timeout: 5000, signal: closing.signal };
  const connection = await (loadLibrary(amqpLibrary) as Library).connect(url, socket);
  // The next call fails with the same error.
  connection.on('error', () => undefined);
  const channel = await connection.createConfirmChannel();
  channel.on('error', () => undefined);
  return { channel, declared: new Set(), close: () => closing.abort() };
}

/** Persistent messages with publisher confirms, and consumers that acknowledge. */
export const queues: Operations<Rabbitmq> = {
  open: async (node) => ({ session: await openSession(node) }),
  close: closeSession,
  async enqueue({ key, value }, node) {
    const session = await ensureSession(node);
    const { channel } = session;
    const name = await declareQueue(session, key, node.settings);
    await new Promise<void>((resolve, reject) => {
      // An unroutable message is confirmed too, after it has been returned.
      channel.removeAllListeners('return');
      channel.once('return', () => reject(new Error('the message was returned')));
      const content = Buffer.from(JSON.stringify(value));
      channel.sendToQueue(name, content, { persistent: true, mandatory: true }, (error) =>
        error === null ? resolve() : reject(error),
      );
    });
  },
  async dequeue({ key }, node) {
    const session = await ensureSession(node);
    const { channel } = session;
    const next = declareQueue(session, key, node.settings).then((name) => channel.get(name));
    const message = await awaitDelivery(node.signal, next).catch((error: unknown) => {
      // The channel may be dead. If it is not, closing it returns a late message to its queue.
      closeSession(node.connection);
      throw error;
    });
    if (message === false) return null;
    channel.ack(message);
    return JSON.parse(message.content.toString()) as unknown;
  },
};

async function ensureSession(node: ClientTarget<Rabbitmq>): Promise<Session> {
  const { connection, signal } = node;
  if (connection.session !== null) return connection.session;
  const session = await openSession(node).catch((error: unknown) => {
    throw new DefiniteFailure(`not connected: ${formatError(error)}`);
  });
  if (signal.aborted) session.close();
  signal.throwIfAborted();
  connection.session = session;
  return session;
}

function closeSession(connection: Rabbitmq): void {
  connection.session?.close();
  connection.session = null;
}

/** The default of `--keys`. */
const defaultQueueCount = 5;

/**
 * Declares the quorum queues of a default run before any fault. If a partition interrupts the
 * declaration, RabbitMQ 3.10 can create the queue a second time and lose the first one's messages.
 */
export async function declareQuorumQueues(node: Address): Promise<void> {
  const session = await openSession(node);
  try {
    for (let key = 0; key < defaultQueueCount; key++) {
      await declareQueue(session, String(key), { queues: 'quorum' });
    }
  } finally {
    session.close();
  }
}

async function declareQueue(
  { channel, declared }: Session,
  key: string,
  settings: ClientTarget<Rabbitmq>['settings'],
): Promise<string> {
  const name = `${settings.queues}-${key}`;
  if (declared.has(name)) return name;
  const type = settings.queues === 'quorum' ? 'quorum' : 'classic';
  await channel.assertQueue(name, {
    durable: true,
    arguments: { 'x-queue-type': type },
  });
  declared.add(name);
  return name;
}
