import type { ClientTarget } from '../custom/operations.ts';
import type { Redis, RedisReply } from './redis-connection.ts';

/**
 * Sends a write command. With the `wait` setting, it succeeds only once that many replicas have it,
 * and is indeterminate otherwise.
 */
export async function sendWrite(
  { connection, settings }: ClientTarget<Redis>,
  ...command: readonly (string | number)[]
): Promise<RedisReply> {
  const reply = await connection.ask(...command);
  const wanted = Number(settings.wait);
  if (wanted === 0) return reply;
  // The write has been executed, so even a definite failure of WAIT leaves it indeterminate.
  const acknowledged = await connection.ask('WAIT', wanted, 1000).catch((cause: unknown) => {
    throw new Error('WAIT failed after the write', { cause });
  });
  const copies = Number(acknowledged);
  if (copies < wanted) throw new Error(`only ${copies} replicas had it after 1 s`);
  return reply;
}
