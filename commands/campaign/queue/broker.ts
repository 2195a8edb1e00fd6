import { type Job, Queue, WaitingError, Worker } from 'bullmq';
import { Redis, ReplyError } from 'ioredis';
import { messageOf } from '../../../core/failure.ts';
import { type Presence, createPresence } from './presence.ts';
import { formatQueueAddress } from './queue-url.ts';

/**
 * A queued batch or response. A message is not added while another with the same `id` is in the
 * queue.
 */
export interface QueueMessage {
  readonly id: string;
}

/**
 * Message queues in Redis, implemented with BullMQ. If a consumer dies, its messages are
 * redelivered.
 */
export interface Broker extends AsyncDisposable {
  readonly presence: Presence;
  put(queueName: string, messages: readonly QueueMessage[]): Promise<void>;
  /**
   * Consumes messages with the given concurrency until disposed. Disposal waits for messages in
   * progress. If `read` rejects, its message returns to the queue. `onRefusal` is called if the server
   * answers with an error, which no waiting would cure.
   */
  take(
    queueName: string,
    atOnce: number,
    read: (message: QueueMessage) => Promise<void>,
    onRefusal: (error: Error) => void,
  ): AsyncDisposable;
  /** Deletes a queue and its contents. */
  deleteQueue(queueName: string): Promise<void>;
}

const prefix = 'dtest';
/** A message is redelivered if its consumer has been silent for this long. */
const lockMs = 15_000;
const removeWhenDone = { removeOnComplete: true, removeOnFail: true };

/**
 * Connects to Redis, and rejects if it is unreachable. After that, it waits out any outage and
 * reports it to `onNote`.
 */
export async function connectBroker(url: URL, onNote?: (line: string) => void): Promise<Broker> {
  const connection = await connectRedis(url, onNote);
  const queues = new Map<string, Queue>();
  const queueOf = (queueName: string): Queue => {
    const known = queues.get(queueName);
    if (known !== undefined) return known;
    const queue = new Queue(queueName, { connection, prefix, defaultJobOptions: removeWhenDone });
    queue.on('error', () => undefined);
    queues.set(queueName, queue);
    return queue;
  };
  /** While disconnected, cleanup commands would wait forever. */
  const isDisconnected = (): boolean => connection.status !== 'ready';
  return {
    presence: createPresence(connection, prefix),
    async put(queueName, messages) {
      const jobs = messages.map((data) => ({ name: 'letter', data, opts: { jobId: data.id } }));
      if (jobs.length > 0) await queueOf(queueName).addBulk(jobs);
    },
    take(queueName, atOnce, read, onRefusal) {
      const consume = (job: Job<QueueMessage>, token?: string): Promise<void> =>
        read(job.data).catch(async () => {
          await job.moveToWait(token);
          throw new WaitingError();
        });
      const worker = new Worker<QueueMessage>(queueName, consume, {
        connection,
        prefix,
        concurrency: atOnce,
        lockDuration: lockMs,
        stalledInterval: lockMs / 2,
        // Redeliver without limit: a message is not at fault when its consumers die.
        maxStalledCount: Number.MAX_SAFE_INTEGER,
      });
      worker.on('error', (cause) => {
        // Any other error is an outage, or concerns a message that is then redelivered.
        if (!(cause instanceof ReplyError)) return;
        const expected = `expected to use the queues of the Redis server at ${formatQueueAddress(url)}`;
        const advice = 'it must accept writes and scripts on the keys dtest:*';
        onRefusal(new Error(`${expected} (${advice}), but it refused`, { cause }));
      });
      return { [Symbol.asyncDispose]: () => worker.close(isDisconnected()) };
    },
    async deleteQueue(queueName) {
      if (!isDisconnected()) await queueOf(queueName).obliterate({ force: true });
    },
    async [Symbol.asyncDispose]() {
      if (!isDisconnected()) await Promise.all([...queues.values()].map((queue) => queue.close()));
      connection.disconnect();
    },
  };
}

/** Rejects if Redis is unreachable. */
export async function assertRedisReachable(url: URL): Promise<void> {
  (await connectRedis(url)).disconnect();
}

async function connectRedis(url: URL, onNote?: (line: string) => void): Promise<Redis> {
  const address = formatQueueAddress(url);
  // BullMQ requires unlimited retries. A Redis server with persistence keeps its data across a
  // restart.
  const redis = new Redis(url.href, { lazyConnect: true, maxRetriesPerRequest: null });
  let isDisconnected = false;
  // Only the error event carries the cause.
  let latest: unknown;
  redis.on('error', (error) => (latest = error));
  try {
    await redis.connect();
  } catch (error) {
    redis.disconnect();
    const cause = latest ?? error;
    throw new Error(`expected a Redis server at ${address}, got ${messageOf(cause)}`, { cause });
  }
  // A user who may not ask this gets the server's refusal later.
  if ((await redis.info('cluster').catch(() => '')).includes('cluster_enabled:1')) {
    redis.disconnect();
    throw new Error(
      `expected a single Redis server at ${address}, got a node of a Redis Cluster, which spreads the keys of a queue over its nodes; use a server without \`cluster-enabled\``,
    );
  }
  // Not emitted on a deliberate disconnect.
  redis.on('reconnecting', () => {
    if (!isDisconnected) onNote?.(`the Redis server at ${address} is unreachable; reconnecting`);
    isDisconnected = true;
  });
  redis.on('ready', () => {
    if (isDisconnected) onNote?.(`the Redis server at ${address} is reachable again`);
    isDisconnected = false;
  });
  return redis;
}
