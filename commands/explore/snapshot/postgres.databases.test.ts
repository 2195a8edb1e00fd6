// cspell:ignore bytea largeobject plpgsql
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DatabaseClient, openDatabase } from '../../../systems/databases/database-client.ts';
import { postgres } from '../../../systems/databases/roles.ts';
import { startServer } from '../testing/ticket-system.ts';
import { SqlSnapshot } from './sql.ts';

const resources = new AsyncDisposableStack();
let url: string;
let client: DatabaseClient;

beforeAll(async () => {
  url = await startServer(postgres(), resources);
  client = resources.use(openDatabase('postgres', url));
  await client.query(`
    CREATE TABLE rooms (id int PRIMARY KEY, beds int);
    CREATE TABLE stays (nights int) PARTITION BY RANGE (nights);
    CREATE TABLE all_stays PARTITION OF stays DEFAULT;
    CREATE TABLE events (name text);
    CREATE FUNCTION add_event() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO events VALUES (TG_OP); RETURN NULL; END';
    CREATE TRIGGER logged AFTER INSERT ON rooms FOR EACH ROW EXECUTE FUNCTION add_event();
    CREATE TRIGGER logged AFTER INSERT ON stays FOR EACH ROW EXECUTE FUNCTION add_event();
    ALTER TABLE rooms ENABLE ALWAYS TRIGGER logged;
    ALTER TABLE stays ENABLE REPLICA TRIGGER logged;
    INSERT INTO rooms VALUES (1, 0);
    INSERT INTO stays VALUES (3);
    ALTER TABLE rooms ADD CONSTRAINT has_beds CHECK (beds > 0) NOT VALID;
    COMMENT ON CONSTRAINT has_beds ON rooms IS 'For new rooms';
    SELECT lo_from_bytea(77, 'plan');
    CREATE PUBLICATION everything FOR ALL TABLES`);
});
afterAll(() => resources.disposeAsync());

async function dump(): Promise<string> {
  return (await execa`pg_dump ${url}`).stdout.replaceAll(/^\\(?:un)?restrict .*/gm, '');
}

it.each([
  ['INSERT INTO rooms VALUES (2, 2)', ['events', 'rooms']],
  ['TRUNCATE all_stays', ['stays']],
  ['SET LOCAL session_replication_role = replica; UPDATE rooms SET beds = 4', ['rooms']],
])('a snapshot sees and undoes %s, and leaves the schema as it was', async (script, tables) => {
  const prepared = await dump();
  const snapshot = await SqlSnapshot.take('postgres', client);
  await client.query(script);
  expect((await snapshot.listChanges()).map(({ table }) => table.name)).toEqual(tables);
  expect(await snapshot.verify()).toEqual([]);
  await snapshot.remove();
  expect(await dump()).toBe(prepared);
});

it.each([
  ["SELECT lo_put(77, 0, 'map')", 'pg_largeobject'],
  ['ALTER TABLE rooms DISABLE TRIGGER ALL; UPDATE rooms SET beds = 4', 'rooms'],
])('the full comparison notices %s', async (script, name) => {
  const snapshot = await SqlSnapshot.take('postgres', client);
  await client.query(script);
  expect(await snapshot.verify()).toEqual([name]);
});
