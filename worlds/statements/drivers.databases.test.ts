import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Address } from '../../core/cluster/cluster.ts';
import type { StatementFailure, StatementMoment } from '../../core/system/statement.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { postgres, redis } from '../../systems/databases/roles.ts';
import { type ProxiedCluster, startProxiedCluster } from './testing/cluster.ts';
import { recordEffects, recordInto } from './testing/proxied-pair.ts';

let cluster: ProxiedCluster;
let sql: Readonly<Record<'direct' | 'proxied', Address>>;
let cache: typeof sql;

beforeAll(async () => {
  cluster = await startProxiedCluster({ sql: postgres(), cache: redis() });
  const [first, second] = cluster.nodes.map(({ id, addresses }) => ({
    direct: addresses.port!,
    proxied: cluster.statements.getClientAddress(id)!,
  }));
  [sql, cache] = [first!, second!];
});
afterEach(() => cluster.statements.intercept(null));
afterAll(() => cluster[Symbol.asyncDispose]());

const toFlags = ({ host, port }: Address): string[] => ['-h', host, '-p', String(port)];

async function connectPostgres(at: Address): Promise<pg.Client> {
  const client = new pg.Client({ ...at, user: 'postgres' }).on('error', () => undefined);
  await client.connect();
  onTestFinished(() => client.end());
  return client;
}

function connectRedis(at: Address): Redis {
  const client = new Redis(at);
  onTestFinished(() => client.disconnect());
  return client;
}

/** Expects the same result without a proxy, through it, and with an interceptor. Returns what that saw. */
async function expectTransparent(
  { direct, proxied }: typeof sql,
  use: (at: Address) => Promise<unknown>,
): Promise<readonly string[]> {
  const expected = await use(direct);
  expect(await use(proxied)).toEqual(expected);
  const lines: string[] = [];
  cluster.statements.intercept(recordInto(lines));
  expect(await use(proxied)).toEqual(expected);
  expect(cluster.statements.listOpaqueConnections()).toEqual([]);
  return lines;
}

function failAt(text: string, failure: StatementFailure, moment: StatementMoment = 'before'): void {
  cluster.statements.intercept({
    [moment]: (each: { text: string }) =>
      each.text.startsWith(text) ? { kind: 'fail', failure } : undefined,
  });
}

describe('the proxy is transparent for', () => {
  it('pg, with named statements, cursors and notifications', async () => {
    const lines = await expectTransparent(sql, async (at) => {
      const client = await connectPostgres(at);
      const notified = once(client, 'notification');
      await client.query("LISTEN news; NOTIFY news, 'hello'");
      const named = { name: 'twice', text: 'SELECT 2 * $1::int AS n' };
      const results = [
        await client.query(named, [1]),
        await client.query(named, [2]),
        await client.query({ text: 'SELECT generate_series(1, 5)', rows: 2 } as pg.QueryConfig),
      ];
      const error: unknown = await client.query('SELECT 1 / 0').catch(String);
      const [{ payload }] = (await notified) as [pg.Notification];
      return [results.map(({ rows }) => rows as unknown), error, payload];
    });
    expect(lines.slice(1)).toEqual([
      'SELECT 2 * $1::int AS n | 1 | SELECT 1 | idle',
      'SELECT 2 * $1::int AS n | 2 | SELECT 1 | idle',
      'SELECT generate_series(1, 5) |  | SELECT 1 | idle',
      'SELECT 1 / 0 |  | ERROR 22012: division by zero | idle',
    ]);
  });

  it('psql and pg_dump, with COPY in both directions', async () => {
    const rows = Array.from({ length: 20_000 }, (_, id) => `${id}\t${'x'.repeat(100)}\n`).join('');
    const input = `DROP TABLE IF EXISTS t; CREATE TABLE t (id int, x text);\nCOPY t FROM STDIN;\n${rows}\\.\n`;
    const lines = await expectTransparent(sql, async (at) => {
      const flags = [...toFlags(at), '-U', 'postgres'];
      const loaded = await execa('psql', ['-X', ...flags], { input });
      const { stdout } = await execa('pg_dump', [...flags, '--table=t']);
      expect(stdout).toContain(rows);
      // Each dump has a random key.
      return [loaded.stdout, stdout.replaceAll(/^\\(?:un)?restrict .*/gm, '')];
    });
    expect(lines).toContain('COPY t FROM STDIN; |  | COPY 20000 | idle');
    expect(lines).toContain('COPY public.t (id, x) TO stdout; |  | COPY 20000 | open');
  });

  it('ioredis, with pipelines, transactions, blocking commands and subscriptions', async () => {
    const lines = await expectTransparent(cache, async (at) => {
      const [client, waiting, subscriber] = [connectRedis(at), connectRedis(at), connectRedis(at)];
      await client.del('n', 'jobs');
      const popped = waiting.blpop('jobs', 0);
      await subscriber.subscribe('a', 'b');
      const published = once(subscriber, 'message');
      const piped = await client.pipeline().incr('n').lpush('n', 1).rpush('jobs', 'j').exec();
      const committed = await client.multi().incr('n').get('none').exec();
      await client.publish('b', 'hello');
      return [String(piped), committed, await popped, await published];
    });
    expect(lines).toContain('BLPOP jobs 0 |  | 2 elements | idle');
    expect(lines).toContain('GET none |  | QUEUED | open');
  });

  it('redis-cli, with RESP3, streams and inline commands', async () => {
    const lines = await expectTransparent(cache, async (at) => {
      const commands = [
        'FLUSHALL',
        'XADD s 1-1 a b',
        'XREAD STREAMS s 0',
        'HSET h a 1',
        'HGETALL h',
      ];
      const typed = await execa('redis-cli', [...toFlags(at), '-3'], {
        input: commands.join('\n'),
      });
      const input = 'HINCRBY h a 1\r\n'.repeat(100);
      const piped = await execa('redis-cli', [...toFlags(at), '--pipe'], { input });
      return [typed.stdout, piped.stdout];
    });
    expect(lines).toContain('HGETALL h |  | 1 element | idle');
    expect(lines).toContain('HINCRBY h a 1 |  | 101 | idle');
  });
});

describe('a failure leaves the server in the state that its error describes', () => {
  it.each([
    ['INSERT', 'conflict', 'before', '40001', 'idle in transaction (aborted)', 0],
    ['COMMIT', 'conflict', 'before', '40001', 'idle', 0],
    ['COMMIT', 'failover', 'before', '57P01', undefined, 0],
    ['COMMIT', 'failover', 'after', '57P01', undefined, 1],
  ] as const)('PostgreSQL, %s, %s %s', async (...[text, failure, moment, code, state, count]) => {
    const [client, observer] = [
      await connectPostgres(sql.proxied),
      await connectPostgres(sql.direct),
    ];
    await observer.query('DROP TABLE IF EXISTS charges; CREATE TABLE charges (id int)');
    await client.query('BEGIN ISOLATION LEVEL SERIALIZABLE');
    const [{ backendPid } = { backendPid: 0 }] = cluster.statements.listBusyConnections();
    expect((await client.query('SELECT pg_backend_pid() AS pid')).rows).toEqual([
      { pid: backendPid },
    ]);
    failAt(text, failure, moment);
    const insert = { name: 'charge', text: 'INSERT INTO charges VALUES ($1)' };
    const charged = client.query(insert, [1]).then(() => client.query('COMMIT'));
    await expect(charged).rejects.toMatchObject({ code });
    await eventually(`the session to be ${state}`, async () => {
      const activity = 'SELECT state FROM pg_stat_activity WHERE pid = $1';
      return (
        (await observer.query<{ state: string }>(activity, [backendPid])).rows[0]?.state === state
      );
    });
    expect((await observer.query('TABLE charges')).rowCount).toBe(count);
    if (state === undefined) return;
    cluster.statements.intercept(null);
    await client.query('ROLLBACK');
    expect((await client.query(insert, [2])).rowCount).toBe(1);
  });

  it.each([
    ['INCR', 'failover', 'EXECABORT'],
    ['EXEC', 'failover', 'LOADING'],
    ['EXEC', 'conflict', 'null'],
  ] as const)('Redis, %s, %s', async (text, failure, expected) => {
    const client = connectRedis(cache.proxied);
    await client.del('a', 'b');
    await client.watch('a');
    failAt(text, failure);
    const result = await client.multi().set('a', 1).incr('b').exec().catch(String);
    expect(String(result)).toContain(expected);
    expect(await client.mget('a', 'b')).toEqual([null, null]);
  });
});

describe('PostgreSQL', () => {
  beforeAll(async () => {
    const create = 'CREATE TABLE seats (id bigint PRIMARY KEY, holder text)';
    await execa('psql', [...toFlags(sql.direct), '-U', 'postgres', '-Xc', create]);
  });

  it.each([
    ['read committed', 'ok 40P01 40P01 40P01 ok ok'],
    ['repeatable read', 'ok 40001 40001 40P01 ok ok'],
    ['serializable', '40001 40001 40001 40P01 ok 40001'],
  ])(
    'has only the conflicts of the level %s, set before any interceptor',
    async (level, expected) => {
      const client = await connectPostgres(sql.proxied);
      await client.query(`SET default_transaction_isolation = '${level}'`);
      const codes = [];
      for (const text of [
        'SELECT FROM seats',
        'SELECT FROM seats FOR UPDATE',
        "UPDATE seats SET holder = 'a'",
        'SELECT pg_advisory_xact_lock(1)',
        'SELECT pg_advisory_unlock(1)',
        'COMMIT',
      ]) {
        failAt(text, 'conflict');
        await client.query('BEGIN');
        await client.query('INSERT INTO seats VALUES (0); DELETE FROM seats');
        codes.push(
          await client.query(text).then(
            () => 'ok',
            (error: unknown) => (error as pg.DatabaseError).code,
          ),
        );
        await client.query('ROLLBACK');
      }
      expect(codes.join(' ')).toBe(expected);
    },
  );

  it('has a commit point only where a change becomes durable', async () => {
    const client = await connectPostgres(sql.proxied);
    const lines: string[] = [];
    cluster.statements.intercept(recordEffects(lines));
    const insert = 'INSERT INTO seats VALUES (1)';
    const remove = 'DELETE FROM seats';
    for (const [texts, expected] of [
      [
        ['BEGIN', 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE', remove, 'COMMIT'],
        'BEGIN, SET, DELETE seats, COMMIT',
      ],
      [['BEGIN', insert, 'ROLLBACK'], 'BEGIN, INSERT seats*, ROLLBACK'],
      [['BEGIN', insert, insert, 'COMMIT'], 'BEGIN, INSERT seats*, INSERT seats, COMMIT'],
      [
        ['BEGIN', 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE', insert, 'COMMIT'],
        'BEGIN, SET, INSERT seats*, COMMIT!',
      ],
      [
        [insert, 'TABLE seats', `BEGIN; ${remove}; COMMIT`],
        'INSERT seats, TABLE seats, DELETE seats*!',
      ],
    ] as const) {
      for (const text of texts) await client.query(text).catch(() => undefined);
      expect(lines.splice(0).join(', ')).toBe(expected);
    }
  });

  it('shows binary parameters, limited results and each statement of a pipeline', async () => {
    const program = `
import asyncio, asyncpg, psycopg, sys
with psycopg.connect(sys.argv[1]) as db, db.pipeline():
    db.execute("INSERT INTO seats VALUES (%s) RETURNING id", [-70000]).fetchall()
    db.execute("SAVEPOINT a")
async def claim():
    db = await asyncpg.connect(sys.argv[1])
    await db.fetchrow("DELETE FROM seats WHERE id < $1::int RETURNING $2::text", 1633837924, "abcd")
asyncio.run(claim())`;
    const lines = await expectTransparent(sql, async ({ host, port }) => {
      await execa('/usr/bin/python3', ['-c', program, `postgresql://postgres@${host}:${port}`]);
    });
    expect(lines).toContainEqual(
      expect.stringContaining('RETURNING id | -70000 | INSERT 0 1 | open'),
    );
    expect(lines).toContainEqual(expect.stringMatching(/^SAVEPOINT a/));
    expect(lines.at(-1)).toContain('| 1633837924,abcd | FETCH 1 | idle');
  });

  it('is set up by any file that psql accepts, and folds letters beyond ASCII', async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-setup-'));
    const database = postgres({ setup: 'dump.sql' }).database!;
    const setUp = (...lines: string[]) => {
      writeFileSync(join(directory.path, 'dump.sql'), lines.join('\n'));
      return database.setUp(database.formatUrl(sql.direct), directory.path);
    };
    await setUp(
      'CREATE TABLE d (a text);',
      'COPY d FROM stdin;',
      'É',
      '\\.',
      'CREATE INDEX CONCURRENTLY ON d (a);',
    );
    await expect(setUp('SELECT 1;', 'TABLE absent;')).rejects.toThrow('dump.sql:2: ERROR');
    const client = await connectPostgres(sql.direct);
    expect((await client.query("SELECT FROM d WHERE lower(a) = 'é'")).rowCount).toBe(1);
  });
});

describe('Redis', () => {
  function failOnce(failure: StatementFailure): void {
    const actions = [{ kind: 'fail', failure } as const];
    cluster.statements.intercept({ before: () => actions.pop() });
  }

  it('lacks a script after a failover until any connection sends it again', async () => {
    const [client, other] = [connectRedis(cache.proxied), connectRedis(cache.proxied)];
    const sha = String(await client.script('LOAD', 'return 7'));
    await other.ping();
    failOnce('failover');
    await expect(client.evalsha(sha, 0)).rejects.toThrow('NOSCRIPT');
    await expect(client.evalsha(sha, 0)).rejects.toThrow('NOSCRIPT');
    await other.script('LOAD', 'return 7');
    expect(await client.evalsha(sha, 0)).toBe(7);
  });

  it('refuses writes after a demotion until the caller reconnects', async () => {
    const client = connectRedis(cache.proxied);
    await client.set('r', 1);
    failOnce('read-only');
    await expect(client.incr('r')).rejects.toThrow('READONLY');
    await expect(client.del('r')).rejects.toThrow('READONLY');
    expect(await client.get('r')).toBe('1');
    expect(await connectRedis(cache.proxied).incr('r')).toBe(2);
  });

  it.each([2, 3] as const)(
    'shows changes and commit points after a subscription in RESP%d',
    async (protocol) => {
      const client = new Redis({ ...cache.proxied, protocol });
      onTestFinished(() => client.disconnect());
      await client.del('k', 'list');
      const lines: string[] = [];
      cluster.statements.intercept(recordEffects(lines));
      await client.subscribe('a', 'b');
      await Promise.all([
        once(client, 'message'),
        connectRedis(cache.direct).publish('a', 'hello'),
      ]);
      await client.unsubscribe('a', 'b');
      await client.pipeline().set('k', 1, 'NX').set('k', 2, 'NX').decr('k').lpop('list').exec();
      await client.multi().rpush('list', 'message', 'a', 'b').exec();
      await client.lrange('list', 0, -1);
      expect(lines.join(', ')).toBe(
        'SET k*!, SET k, DECR k*!, LPOP list, MULTI, RPUSH list*, EXEC*!, LRANGE list',
      );
    },
  );
});

it('a cancel request reaches the statement that the proxy reports as pending', async () => {
  cluster.statements.intercept({});
  const flags = [...toFlags(sql.proxied), '-U', 'postgres', '-X', '-c', 'SELECT pg_sleep(600)'];
  const psql = execa('psql', flags, { reject: false });
  const observer = await connectPostgres(sql.direct);
  await eventually('the statement to run', async () => {
    const pids = cluster.statements.listBusyConnections().map(({ backendPid }) => backendPid);
    const sleeping = "SELECT FROM pg_stat_activity WHERE pid = ANY($1) AND wait_event = 'PgSleep'";
    return (await observer.query(sleeping, [pids])).rowCount === 1;
  });
  psql.kill('SIGINT');
  expect((await psql).stderr).toContain('canceling statement due to user request');
});
