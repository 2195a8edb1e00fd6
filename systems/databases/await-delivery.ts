import { once } from 'node:events';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import { formatError } from '../custom/outcomes.ts';

/**
 * Awaits a message from a queue that redelivers unacknowledged messages. An error or timeout is
 * therefore a definite failure: no message was consumed.
 */
export async function awaitDelivery<Message>(
  signal: AbortSignal,
  message: Promise<Message>,
): Promise<Message> {
  const late = once(signal, 'abort').then(() => {
    throw new Error('no answer in time');
  });
  try {
    return await Promise.race([message, late]);
  } catch (error) {
    throw new DefiniteFailure(`the message will be redelivered: ${formatError(error)}`);
  }
}
