import type { Redis } from 'ioredis';

/**
 * Tracks live campaigns and workers. Each announces itself every few seconds, and expires when it
 * stops.
 */
export interface Presence {
  /** Announces a name for 30 seconds. */
  announce(name: string): Promise<void>;
  isPresent(name: string): Promise<boolean>;
  /** Lists the live names with this prefix. */
  list(beginning: string): Promise<readonly string[]>;
  leave(name: string): Promise<void>;
}

const ttlMs = 30_000;

/** Creates a Redis-backed registry of live campaigns and workers. */
export function createPresence(redis: Redis, prefix: string): Presence {
  const keyOf = (name: string): string => `${prefix}:present:${name}`;
  return {
    async announce(name) {
      await redis.set(keyOf(name), '', 'PX', ttlMs);
    },
    isPresent: async (name) => (await redis.exists(keyOf(name))) === 1,
    async list(beginning) {
      const found: string[] = [];
      for await (const keys of redis.scanStream({ match: `${keyOf(beginning)}*` })) {
        found.push(...(keys as string[]).map((key) => key.slice(keyOf('').length)));
      }
      return found;
    },
    async leave(name) {
      await redis.del(keyOf(name));
    },
  };
}
