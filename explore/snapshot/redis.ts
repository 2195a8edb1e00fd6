// Keys and values may be binary, so the scripts exchange them in hexadecimal.
// cspell:ignore dbsize gsub ipairs keyspace pttl tonumber
import { subtract } from '../../core/arrays.ts';
import { UsageError } from '../../core/failure.ts';
import { count } from '../../reports/format.ts';
import type { DatabaseClient } from '../../systems/databases/database-client.ts';

const maxKeys = 10_000;

const prelude = `
local function encode(text) return (text:gsub('.', function(byte) return ('%02x'):format(byte:byte()) end)) end
local function decode(hex) return (hex:gsub('..', function(pair) return string.char(tonumber(pair, 16)) end)) end
if ARGV[1] ~= '' then redis.call('SELECT', ARGV[1]) end`;

const listKeys = `${prelude}
if redis.call('DBSIZE') > ${maxKeys} then return nil end
local entries = {}
for at, key in ipairs(redis.call('KEYS', '*')) do
  local dump = redis.call('DUMP', key)
  entries[at] = { ARGV[1], encode(key), redis.sha1hex(dump), math.max(0, redis.call('PTTL', key)), ARGV[2] and encode(dump) }
end
return entries`;

const deleteKey = `${prelude} redis.call('DEL', decode(ARGV[2]))`;
const restoreKey = `${prelude} redis.call('RESTORE', decode(ARGV[2]), ARGV[4], decode(ARGV[5]), 'REPLACE')`;

type Entry = readonly [database: string, key: string, hash: string, ttlMs: number, dump?: string];

/** Returns a function that restores the keys. On a user's server, it touches only the database of the URL. */
export async function takeRedisSnapshot(
  client: DatabaseClient,
  isOwn: boolean,
): Promise<() => Promise<void>> {
  const run = (script: string, args: readonly unknown[]) =>
    client.query('EVAL', [script, 0, ...args]);
  const list = async (...options: readonly string[]): Promise<readonly Entry[]> => {
    const databases = isOwn
      ? String(await client.query('INFO keyspace')).match(/(?<=^db)\d+/gm)
      : [''];
    const lists = await Promise.all(
      (databases ?? []).map((each) => run(listKeys, [each, ...options])),
    );
    if (!lists.includes(null)) return (lists as Entry[][]).flat();
    throw new UsageError(
      `expected at most ${count(maxKeys)} keys in Redis, got more; prepare fewer keys`,
    );
  };
  const identify = ([database, key, hash, ttlMs]: Entry): string =>
    [database, key, hash, ttlMs > 0].join();
  const prepared = await list('with values');
  return async () => {
    const current = await list();
    for (const entry of subtract(current, prepared, identify)) await run(deleteKey, entry);
    for (const entry of subtract(prepared, current, identify)) await run(restoreKey, entry);
  };
}
