// cspell:ignore isam
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type DatabaseClient, openDatabase } from '../../../systems/databases/database-client.ts';
import { mysql } from '../../../systems/databases/roles.ts';
import { defineOracleMysql } from '../../../systems/databases/testing/oracle.ts';
import { startServer } from '../testing/ticket-system.ts';
import { SqlSnapshot } from './sql.ts';

const resources = new AsyncDisposableStack();
afterAll(() => resources.disposeAsync());

describe.each([
  ['MariaDB', mysql, 'uuid', 'UUID()'],
  ['MySQL', defineOracleMysql, 'vector(2)', "TO_VECTOR('[1, 2]')"],
])('a snapshot of %s', (_, defineRole, type, value) => {
  let url: string;
  let client: DatabaseClient;

  beforeAll(async () => {
    url = await startServer(defineRole(), resources);
    client = resources.use(openDatabase('mysql', url));
    await client.query(`SET sql_mode = '';
      CREATE TABLE rooms (beds int, built date DEFAULT '0000-00-00', special ${type});
      CREATE TABLE events (name text);
      CREATE TABLE searches (word text) ENGINE = MyISAM;
      CREATE TRIGGER logged /* for each row */ AFTER INSERT ON rooms FOR EACH ROW INSERT INTO events VALUES ('it''s; é');
      CREATE TRIGGER later AFTER INSERT ON rooms FOR EACH ROW FOLLOWS logged BEGIN INSERT INTO events VALUES ('later'); END;
      INSERT INTO rooms (beds, special) VALUES (1, ${value})`);
  });

  const listObjects = async () => [
    await client.query('SHOW SCHEMAS'),
    await client.query(`SELECT trigger_name, action_order, TRIM(';' FROM action_statement), definer, sql_mode, collation_connection
      FROM information_schema.triggers WHERE trigger_schema = 'app' ORDER BY 1`),
  ];

  it('restores unusual tables, and leaves the triggers as they were', async () => {
    const prepared = await listObjects();
    await using own = openDatabase('mysql', url);
    const snapshot = await SqlSnapshot.take('mysql', own);
    await client.query(
      "INSERT INTO rooms (beds) VALUES (2); BEGIN; INSERT INTO searches VALUES ('sea'); ROLLBACK",
    );
    expect((await snapshot.listChanges()).map(({ after }) => after)).toEqual([
      { name: "it's; é" },
      { name: 'later' },
      { beds: '2', built: '0000-00-00', special: null },
      { word: 'sea' },
    ]);
    expect(await snapshot.verify()).toEqual([]);
    await client.query(
      'SET @dtest_restoring = 1; UPDATE rooms SET beds = 5; SET @dtest_restoring = NULL',
    );
    expect(await snapshot.verify()).toEqual(['rooms']);
    await snapshot.remove();
    expect(await listObjects()).toEqual(prepared);
  });

  it('leaves the triggers as they were, whichever CREATE fails', async () => {
    const prepared = await listObjects();
    await using own = openDatabase('mysql', url);
    let failing = 0;
    for (; ; failing++) {
      let count = 0;
      const query = (sql: string) =>
        own.query(sql.replace('CREATE', (word) => (count++ === failing ? 'FAIL' : word)));
      const snapshot = await SqlSnapshot.take('mysql', { ...own, query }).catch(() => undefined);
      if (snapshot !== undefined) break;
      expect(await listObjects(), `CREATE number ${failing}`).toEqual(prepared);
    }
    expect(failing).toBeGreaterThan(10);
  });
});
