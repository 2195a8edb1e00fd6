import type { EventEmitter } from 'node:events';
import type { Address } from '../../../core/cluster.ts';
import type { ClientTarget, Operations } from '../../custom/operations.ts';
import { awaitDelivery } from '../await-delivery.ts';
import { loadLibrary } from '../library.ts';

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
  nack(message: unknown): void;
}

export interface Rabbitmq {
  readonly channel: Channel;
  readonly declared: Set<string>;
  /** Destroys the socket, because a hung node would never complete the close handshake. */
  close(): void;
}

export async function openRabbitmq({ host, port }: Address): Promise<Rabbitmq> {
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
  open: openRabbitmq,
  close: (connection) => connection.close(),
  async enqueue({ key, value }, node) {
    const { channel } = node.connection;
    const name = await declareQueue(key, node);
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
    const { channel } = node.connection;
    const next = declareQueue(key, node).then((name) => channel.get(name));
    const message = await awaitDelivery(node.signal, next).catch((error: unknown) => {
      // A late message would stay unacknowledged on this channel while it is open, and would appear
      // lost.
      next.then((late) => late !== false && channel.nack(late)).catch(() => undefined);
      throw error;
    });
    if (message === false) return null;
    channel.ack(message);
    return JSON.parse(message.content.toString()) as unknown;
  },
};

/** The default of `--keys`. */
const defaultQueueCount = 5;

/**
 * Declares the quorum queues of a default run before any fault. If a partition interrupts the
 * declaration, RabbitMQ 3.10 can create the queue a second time and lose the first one's messages.
 */
export async function declareQuorumQueues(node: Address): Promise<void> {
  const connection = await openRabbitmq(node);
  try {
    for (let key = 0; key < defaultQueueCount; key++) {
      await declareQueue(String(key), { connection, settings: { queues: 'quorum' } });
    }
  } finally {
    connection.close();
  }
}

async function declareQueue(
  key: string,
  { connection, settings }: Pick<ClientTarget<Rabbitmq>, 'connection' | 'settings'>,
): Promise<string> {
  const name = `${settings.queues}-${key}`;
  if (connection.declared.has(name)) return name;
  const type = settings.queues === 'quorum' ? 'quorum' : 'classic';
  await connection.channel.assertQueue(name, {
    durable: true,
    arguments: { 'x-queue-type': type },
  });
  connection.declared.add(name);
  return name;
}
