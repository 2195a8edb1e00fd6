import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { Operations } from '../../custom/operations.ts';
import { awaitDelivery } from '../await-delivery.ts';
import { type JetStream, type Message, noMessageStatus } from './jetstream.ts';

/** Each queue is a subject of this stream, with one consumer that all clients share. */
export const queueStream = {
  name: 'queues',
  subjects: ['queue.*'],
  retention: 'workqueue',
  storage: 'file',
};

/** A message that is not acknowledged within this time is redelivered. */
const ackWaitMs = 2000;

export const queues: Pick<Operations<JetStream>, 'enqueue' | 'dequeue'> = {
  enqueue: ({ key, value }, { connection }) => connection.ask(`queue.${key}`, value),
  async dequeue({ key }, { connection, signal }) {
    const message = await awaitDelivery(signal, pullMessage(key, connection));
    if (message.headers?.code === noMessageStatus) return null;
    if (message.headers !== undefined) throw new DefiniteFailure(message.headers.description);
    void connection.request(message.reply ?? '', '+ACK').catch(() => undefined);
    return message.json();
  },
};

async function pullMessage(key: string, connection: JetStream): Promise<Message> {
  const { name } = queueStream;
  const consumer = `queue-${key}`;
  await connection.ask(`$JS.API.CONSUMER.DURABLE.CREATE.${name}.${consumer}`, {
    stream_name: name,
    config: {
      durable_name: consumer,
      filter_subject: `queue.${key}`,
      ack_policy: 'explicit',
      ack_wait: ackWaitMs * 1e6,
    },
  });
  const next = `$JS.API.CONSUMER.MSG.NEXT.${name}.${consumer}`;
  return connection.request(next, '{"batch":1,"no_wait":true}');
}
