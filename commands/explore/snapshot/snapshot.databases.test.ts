// cspell:ignore bytea dbsize flushall hgetall hset plpgsql rpush sadd xadd zadd
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { type DatabaseClient, openDatabase } from '../../../systems/databases/database-client.ts';
import { mysql, postgres, redis } from '../../../systems/databases/roles.ts';
import { startServer } from '../testing/ticket-system.ts';
import { RedisSnapshot } from './redis.ts';
import { SqlSnapshot } from './sql.ts';

const resources = new AsyncDisposableStack();
afterAll(() => resources.disposeAsync());

const schemas = {
  postgres: String.raw`
    CREATE TABLE teams (id int GENERATED ALWAYS AS IDENTITY, code int PRIMARY KEY, logo bytea DEFAULT '\xff00', "a b?" jsonb DEFAULT 'null');
    CREATE TABLE log (score bigint, note text) PARTITION BY RANGE (score);
    CREATE TABLE log_rest PARTITION OF log DEFAULT;
    CREATE FUNCTION add_log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES (NEW.score, 'it''s'); RETURN NULL; END $$;
    CREATE TABLE archive AS SELECT generate_series(0, 10000) AS id`,
  mysql: `
    CREATE TABLE teams (id serial, code int PRIMARY KEY, logo blob DEFAULT 0xff00, \`a b?\` json DEFAULT 'null', place point DEFAULT POINT(1, 2));
    CREATE TABLE log (score bigint, note text);
    CREATE TABLE archive AS SELECT seq AS id FROM seq_0_to_10000`,
};
const triggers = {
  postgres: 'EXECUTE FUNCTION add_log()',
  mysql: "BEGIN INSERT INTO log VALUES (NEW.score, 'it''s'); END",
};
const writes = [
  'INSERT INTO teams (code) SELECT coalesce(max(code), 0) + 1 FROM teams',
  'INSERT INTO players (team, score) SELECT code, # FROM teams',
  'UPDATE teams SET code = -code WHERE code = #',
  'UPDATE teams SET logo = NULL WHERE code = #',
  'UPDATE players SET score = score + 1 WHERE team = #',
  'DELETE FROM teams WHERE code = #',
  'BEGIN; DELETE FROM players; ROLLBACK',
  'TRUNCATE log',
];

describe.each([
  ['postgres', postgres],
  ['mysql', mysql],
] as const)('a snapshot of %s', (protocol, defineRole) => {
  let client: DatabaseClient;
  let take: (ignored?: string[]) => Promise<SqlSnapshot>;

  beforeAll(async () => {
    const url = await startServer(defineRole(), resources);
    client = resources.use(openDatabase(protocol, url));
    take = (ignored) =>
      SqlSnapshot.take(protocol, resources.use(openDatabase(protocol, url)), ignored);
    await client.query(`${schemas[protocol]};
      CREATE TABLE players (team int, score bigint, bonus bigint GENERATED ALWAYS AS (score % 7) STORED,
        FOREIGN KEY (team) REFERENCES teams (code) ON DELETE CASCADE ON UPDATE CASCADE);
      CREATE TRIGGER logged AFTER INSERT ON players FOR EACH ROW ${triggers[protocol]};
      INSERT INTO teams (code) VALUES (1), (2), (3);
      INSERT INTO players (team, score) VALUES (1, 9007199254740993), (2, 5), (2, 5)`);
  });

  /** The reference reads every table. */
  const names = ['log', 'players', 'teams'];
  const readAll = () =>
    Promise.all(
      names.map(async (name) =>
        ((await client.query(`SELECT * FROM ${name}`)) as object[])
          .map((row) => JSON.stringify(row))
          .sort()
          .join(),
      ),
    );

  it('sees and undoes random writes, with their triggers and cascades', async () => {
    const snapshot = await take();
    const prepared = await readAll();
    const rng = rngOf(7);
    for (let round = 0; round < 40; round++) {
      const script = [1, 2]
        .map(() => rng.pick(writes).replace('#', rng.pick(['1', '2', '3'])))
        .join(';');
      await client.query(script);
      const current = await readAll();
      const changed = new Set((await snapshot.listChanges()).map(({ table }) => table.name));
      expect([...changed].sort(), script).toEqual(
        names.filter((_, at) => current[at] !== prepared[at]),
      );
      await snapshot.restore();
      expect(await readAll(), script).toEqual(prepared);
    }
    await client.query('INSERT INTO players (team, score) VALUES (3, 8)');
    expect((await snapshot.listChanges())[0]?.after).toEqual({ score: '8', note: "it's" });
    expect(snapshot.tables.flatMap(({ foreignKeys }) => foreignKeys)).toMatchObject([
      { column: 'team', parent: 'teams', parentColumn: 'code' },
    ]);
  });

  it('refuses a large table once it is written, unless it is ignored', async () => {
    const snapshot = await take();
    await client.query('INSERT INTO archive VALUES (1)');
    await expect(snapshot.listChanges()).rejects.toThrow('at most 10,000 rows');
    const ignoring = await take(['archive']);
    await client.query('INSERT INTO archive VALUES (1)');
    expect(await ignoring.listChanges()).toEqual([]);
  });
});

it.each([true, false])(
  "a snapshot of Redis restores other databases only on dtest's own server (%s)",
  async (isOwn) => {
    const url = await startServer(redis(), resources);
    const client = resources.use(openDatabase('redis', url));
    const other = resources.use(openDatabase('redis', `${url}/3`));
    await client.query('HSET cart seats 2');
    await client.query('EVAL', [String.raw`redis.call('SET', '\255', '\254\0', 'EX', 9000)`, 0]);
    const snapshot = await RedisSnapshot.take(client, { role: 'kv', isOwn, ignored: [] });
    for (const command of ['FLUSHALL', 'HSET cart tip 1', 'SET new 1']) await client.query(command);
    await other.query('SET new 1');
    await snapshot.restore();
    expect(await client.query('HGETALL cart')).toEqual(['seats', '2']);
    expect(
      await client.query('EVAL', [
        String.raw`return redis.call('GET', '\255') == '\254\0' and redis.call('TTL', '\255')`,
        0,
      ]),
    ).toBeGreaterThan(0);
    expect([await client.query('DBSIZE'), await other.query('DBSIZE')]).toEqual([2, isOwn ? 0 : 1]);
  },
);

describe('the changes of Redis', () => {
  let client: DatabaseClient;
  const send = async (script: string): Promise<void> => {
    for (const command of script.split('; ')) await client.query(command);
  };
  const take = () =>
    RedisSnapshot.take(client, { role: 'kv', isOwn: true, ignored: ['kv:seen:?'] });

  beforeAll(async () => {
    client = resources.use(openDatabase('redis', await startServer(redis(), resources)));
  });

  it.each([
    ['INCR hits', [['kv:hits', '4', '5']]],
    ['DEL hits', [['kv:hits', '4', undefined]]],
    ['HSET cart:7 a 3', [['kv:cart:?', '{"a":"1","b":"2"}', '{"a":"3","b":"2"}']]],
    ['RPUSH jobs y x', [['kv:jobs', undefined, '["y","x"]']]],
    ['SADD tags y x', [['kv:tags', undefined, '["x","y"]']]],
    ['ZADD ranks 2 ann', [['kv:ranks', undefined, '{"ann":"2"}']]],
    ['XADD mail * to ann', [['kv:mail', undefined, '[{"to":"ann"}]']]],
    ['EXPIRE plan 90000', [['kv:plan', 'gold', 'gold']]],
    ['PERSIST plan', [['kv:plan', 'gold', 'gold']]],
    ['EXPIRE hits 9000', [['kv:hits', '4', '4']]],
    ['EXPIRE plan 9000', []],
    ['DEL cart:7; HSET cart:7 b 2 a 1', []],
    ['SET seen:12 yes', []],
  ])('after %s are %j, and a restore undoes them', async (script, expected) => {
    await send('FLUSHALL; SET hits 4; HSET cart:7 a 1 b 2; SET plan gold EX 9000');
    const snapshot = await take();
    await send(script);
    const changes = await snapshot.listChanges();
    expect(
      changes.map(({ table, before, after }) => [table.name, before?.value, after?.value]),
    ).toEqual(expected);
    expect(await snapshot.listChanges()).toEqual(changes);
    await snapshot.restore();
    expect(await snapshot.listChanges()).toEqual([]);
  });

  it('do not include a key that has expired by itself', async () => {
    await send('FLUSHALL; SET lease held PX 300');
    const snapshot = await take();
    await eventually('the expiry', async () => (await client.query('GET lease')) === null);
    expect(await snapshot.listChanges()).toEqual([]);
  });
});
