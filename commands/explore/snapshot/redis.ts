// The prepared keys of Redis. Keys and values may be binary, so the scripts exchange them in hexadecimal.
// cspell:ignore dbsize gsub hgetall ipairs keyspace lrange pexpire pttl smembers tonumber withscores xrange zrange zset
import { UsageError } from '../../../core/failure.ts';
import { count } from '../../../reports/format.ts';
import type { DatabaseClient } from '../../../systems/databases/database-client.ts';
import { removeIdentifiers } from '../../../worlds/statements/text.ts';
import { type Row, type Table, decodeBytes } from './dialect.ts';
import type { RowChange } from './sql.ts';

const maxKeys = 10_000;
/** An expiry that moves by less has only been renewed. */
const expiryToleranceMs = 60_000;

const prelude = `
local function encode(text) return (text:gsub('.', function(byte) return ('%02x'):format(byte:byte()) end)) end
local function decode(hex) return (hex:gsub('..', function(pair) return string.char(tonumber(pair, 16)) end)) end
if ARGV[1] ~= '' then redis.call('SELECT', ARGV[1]) end`;

const listKeys = `${prelude}
if redis.call('DBSIZE') > ${maxKeys} then return nil end
local entries = {}
for at, key in ipairs(redis.call('KEYS', '*')) do
  entries[at] = { encode(key), redis.sha1hex(redis.call('DUMP', key)), redis.call('PTTL', key) }
end
return entries`;

/** The value of a module's type is its dump. */
const readKey = `${prelude}
local function encodeAll(reply)
  if type(reply) ~= 'table' then return encode(reply) end
  for at, part in ipairs(reply) do reply[at] = encodeAll(part) end
  return reply
end
local key = decode(ARGV[2])
local kind = redis.call('TYPE', key).ok
if kind == 'none' then return nil end
local commands = {
  string = { 'GET', key }, list = { 'LRANGE', key, 0, -1 }, set = { 'SMEMBERS', key }, hash = { 'HGETALL', key },
  zset = { 'ZRANGE', key, 0, -1, 'WITHSCORES' }, stream = { 'XRANGE', key, '-', '+' },
}
return { kind, encode(redis.call('DUMP', key)), encodeAll(redis.call(unpack(commands[kind] or { 'DUMP', key }))) }`;

const deleteKey = `${prelude} redis.call('DEL', decode(ARGV[2]))`;
const restoreKey = `${prelude} redis.call('RESTORE', decode(ARGV[2]), ARGV[3], decode(ARGV[4]), 'REPLACE')`;
const renewKeys = `${prelude} for at = 2, #ARGV, 2 do redis.call('PEXPIRE', decode(ARGV[at]), ARGV[at + 1]) end`;

interface Entry {
  /** Empty for the database of the URL. */
  readonly database: string;
  readonly key: string;
  readonly hash: string;
  readonly ttlMs: number | null;
}

interface Content {
  readonly type: string;
  readonly dump: string;
  readonly value: string;
}

interface RedisSnapshotOptions {
  readonly role: string;
  /** On a user's server, only the database of the URL is touched. */
  readonly isOwn: boolean;
  /** The role, or names such as `cache:cart:?`. */
  readonly ignored: readonly string[];
}

export class RedisSnapshot {
  readonly #client: DatabaseClient;
  readonly #options: RedisSnapshotOptions;
  readonly #prepared = new Map<string, Entry & Content>();
  /** When the prepared keys last had their whole time to live. */
  #restoredAtMs = Date.now();
  /** The expiries that have been reported since. Reading one again must not give another time. */
  readonly #expiriesMs = new Map<string, number>();

  static async take(client: DatabaseClient, options: RedisSnapshotOptions): Promise<RedisSnapshot> {
    const snapshot = new RedisSnapshot(client, options);
    for (const [id, entry] of await snapshot.#list()) {
      const content = await snapshot.#read(entry);
      if (content !== undefined) snapshot.#prepared.set(id, { ...entry, ...content });
    }
    return snapshot;
  }

  private constructor(client: DatabaseClient, options: RedisSnapshotOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Presents each changed key as a row. Keys that differ only in their IDs share a table. */
  async listChanges(): Promise<readonly RowChange[]> {
    const { role, ignored } = this.#options;
    if (ignored.includes(role)) return [];
    const current = await this.#list();
    const changes: RowChange[] = [];
    for (const [id, { key }] of new Map([...this.#prepared, ...current])) {
      const rows = await this.#compare(id, current.get(id));
      if (rows === undefined) continue;
      const table = createTable(`${role}:${removeIdentifiers(decodeHex(key))}`);
      if (!ignored.includes(table.name)) changes.push({ table, ...rows });
    }
    return changes;
  }

  async restore(): Promise<void> {
    this.#restoredAtMs = Date.now();
    this.#expiriesMs.clear();
    const expiring = [...this.#prepared.values()].filter(({ ttlMs }) => ttlMs !== null);
    for (const [database, entries] of Map.groupBy(expiring, (each) => each.database)) {
      await this.#run(renewKeys, [database, ...entries.flatMap(({ key, ttlMs }) => [key, ttlMs])]);
    }
    const current = await this.#list();
    for (const [id, { database, key }] of current) {
      if (!this.#prepared.has(id)) await this.#run(deleteKey, [database, key]);
    }
    for (const [id, { database, key, hash, ttlMs, dump }] of this.#prepared) {
      const entry = current.get(id);
      const isIntact = entry?.hash === hash && (entry.ttlMs === null) === (ttlMs === null);
      if (!isIntact) await this.#run(restoreKey, [database, key, ttlMs ?? 0, dump]);
    }
  }

  /** Returns undefined if the key is as prepared, or has expired by itself. */
  async #compare(
    id: string,
    current: Entry | undefined,
  ): Promise<Omit<RowChange, 'table'> | undefined> {
    const prepared = this.#prepared.get(id);
    const nowMs = Date.now();
    const expectedMs = this.#restoredAtMs + (prepared?.ttlMs ?? Infinity);
    const actualMs = nowMs + (current?.ttlMs ?? Infinity);
    const known = [expectedMs, this.#expiriesMs.get(id) ?? actualMs];
    const expiresMs =
      known.find((each) => Math.abs(actualMs - each) < expiryToleranceMs) ?? actualMs;
    this.#expiriesMs.set(id, expiresMs);
    if (current?.hash === prepared?.hash && expiresMs === expectedMs) return undefined;
    const content = current && (await this.#read(current));
    if (content === undefined && expectedMs <= nowMs) return undefined;
    const before = prepared && toRow(prepared, expectedMs);
    const after = current && content && toRow({ ...current, ...content }, expiresMs);
    // The dumps of equal collections may differ in order and encoding.
    return JSON.stringify(before) === JSON.stringify(after) ? undefined : { before, after };
  }

  async #list(): Promise<ReadonlyMap<string, Entry>> {
    const databases = this.#options.isOwn
      ? String(await this.#client.query('INFO keyspace')).match(/(?<=^db)\d+/gm)
      : [''];
    const entries = new Map<string, Entry>();
    for (const database of databases ?? []) {
      const reply = (await this.#run(listKeys, [database])) as [string, string, number][] | null;
      if (reply === null) {
        throw new UsageError(
          `expected at most ${count(maxKeys)} keys in Redis, got more; prepare fewer keys`,
        );
      }
      for (const [key, hash, leftMs] of reply) {
        const ttlMs = leftMs < 0 ? null : Math.max(leftMs, 1);
        entries.set(`${database} ${key}`, { database, key, hash, ttlMs });
      }
    }
    return entries;
  }

  /** Returns undefined if the key has gone since it was listed. */
  async #read({ database, key }: Entry): Promise<Content | undefined> {
    const reply = await this.#run(readKey, [database, key]);
    if (reply === null) return undefined;
    const [type, dump, value] = reply as [string, string, unknown];
    return { type, dump, value: formatValue(type, value) };
  }

  #run(script: string, args: readonly unknown[]): Promise<unknown> {
    return this.#client.query('EVAL', [script, 0, ...args]);
  }
}

function createTable(name: string): Table {
  const columns = ['key', 'type', 'value', 'expires'];
  return { name, path: name, columns, primaryKey: ['key'], foreignKeys: [] };
}

function toRow({ key, type, value }: Entry & Content, expiresMs: number): Row {
  // `toJSON` returns null for an infinite time.
  return { key: decodeHex(key), type, value, expires: new Date(expiresMs).toJSON() };
}

/** Returns a string as it is, and a collection as JSON that is equal for equal contents. */
function formatValue(type: string, reply: unknown): string {
  if (typeof reply === 'string') return decodeHex(reply);
  if (type === 'stream') {
    const entries = reply as [id: string, fields: string[]][];
    return JSON.stringify(entries.map(([, fields]) => toObject(fields.map(decodeHex))));
  }
  const items = (reply as string[]).map(decodeHex);
  if (type === 'list') return JSON.stringify(items);
  return JSON.stringify(type === 'set' ? items.sort() : toObject(items));
}

/** Reads names and values that alternate. */
function toObject(items: readonly string[]): object {
  const pairs = items.flatMap((name, at) => (at % 2 === 0 ? [[name, items[at + 1]] as const] : []));
  return Object.fromEntries(pairs.sort(([one], [other]) => (one < other ? -1 : 1)));
}

function decodeHex(hex: string): string {
  return decodeBytes(Buffer.from(hex, 'hex'));
}
