// A stateless replica that keeps its objects in Redis, with optimistic concurrency control.
import { Redis } from 'iovalkey';
import { evaluate } from '../objects.js';

const maxAttempts = 10;
const compareAndSet = `
  if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
  redis.call('SET', KEYS[1], ARGV[2])
  return 1`;

export function open(object, { database, defect }) {
  const redis = new Redis(`redis://${database}`, {
    commandTimeout: 500,
    connectTimeout: 500,
    retryStrategy: () => 100,
    enableReadyCheck: false,
    // A command that is sent again may take effect twice.
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
  });
  redis.on('error', (error) => process.stderr.write(`database: ${error.message}\n`));
  const cache = new Map();

  async function executeInDatabase(key, operation) {
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const text = await redis.get(key);
      const state = text === null ? object.initial : JSON.parse(text);
      const { result, next } = evaluate(object, state, operation);
      const isDone =
        next === state ||
        (await redis.eval(compareAndSet, 1, key, text ?? '', JSON.stringify(next))) === 1;
      if (!isDone) continue;
      cache.set(key, next);
      return result;
    }
    throw new Error('too much contention');
  }

  function executeInCache(key, operation) {
    const { result, next } = evaluate(object, cache.get(key) ?? object.initial, operation);
    cache.set(key, next);
    return result;
  }

  return {
    checkHealth: () => redis.ping(),
    execute: (key, operation) =>
      executeInDatabase(key, operation).catch((error) => {
        if (defect === 'cache-fallback') return executeInCache(key, operation);
        throw error;
      }),
  };
}
