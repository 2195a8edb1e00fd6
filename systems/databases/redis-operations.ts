import type { Operations } from '../custom/operations.ts';
import type { Redis, RedisReply } from './redis-connection.ts';
import { sendWrite } from './redis-write.ts';

/**
 * Replicas, which may be stale, reject a script with this shebang unless it declares itself
 * read-only.
 */
const primaryOnly = '#!lua';

const read = `
if redis.call('TYPE', KEYS[1]).ok == 'list' then return redis.call('LRANGE', KEYS[1], 0, -1) end
return redis.call('GET', KEYS[1])`;

const compareAndSet = `
if (redis.call('GET', KEYS[1]) or 'null') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

/** Single-key operations on a replicated Redis or Valkey server. Values are stored as JSON. */
export const redisOperations: Operations<Redis> = {
  read: async ({ key }, { connection, settings }) => {
    const script = settings.reads === 'any' ? read : `${primaryOnly}${read}`;
    return decodeValue(await connection.ask('EVAL', script, 1, key));
  },
  write: ({ key, value }, node) => sendWrite(node, 'SET', key, JSON.stringify(value)),
  cas: async ({ key, from, to }, node) => {
    const args = [compareAndSet, 1, key, JSON.stringify(from), JSON.stringify(to)];
    return (await sendWrite(node, 'EVAL', ...args)) === 1;
  },
  add: ({ key, value }, node) => sendWrite(node, 'RPUSH', key, JSON.stringify(value)),
  append: ({ key, value }, node) => sendWrite(node, 'RPUSH', key, JSON.stringify(value)),
  enqueue: ({ key, value }, node) => sendWrite(node, 'RPUSH', key, JSON.stringify(value)),
  dequeue: async ({ key }, node) => decodeValue(await sendWrite(node, 'LPOP', key)),
  increment: ({ key }, node) => sendWrite(node, 'INCR', key),
  delete: ({ key }, node) => sendWrite(node, 'DEL', key),
};

function decodeValue(answer: RedisReply): unknown {
  if (typeof answer === 'object') return answer?.map(decodeValue) ?? null;
  return typeof answer === 'string' ? JSON.parse(answer) : answer;
}
