// The installed package explores a service with Oracle's client library on Oracle's server.
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { importInstalled } from '../../../cli/testing/installation.ts';
import { startServer } from '../../../commands/explore/testing/ticket-system.ts';
import type { RequestList } from '../../../index.ts';
import { type DatabaseClient, openDatabase } from '../../../systems/databases/database-client.ts';
import { defineOracleMysql, oraclePython } from '../../../systems/databases/testing/oracle.ts';

const dtest = await importInstalled();
const directory = join(import.meta.dirname, '../testing/deposits');
const resources = new AsyncDisposableStack();
const store = resources.use(mkdtempDisposableSync(join(tmpdir(), 'dtest-oracle-'))).path;
const setup = join(store, 'dump.sql');
let rootUrl: string;
let root: DatabaseClient;

const dump = `DROP TABLE IF EXISTS sessions, accounts, deposits, statements;
${readFileSync(join(directory, 'schema.sql'), 'utf8')}
CREATE TABLE statements (balance int);
INSERT INTO accounts VALUES (1, 0);
SET @saved_mode = @@sql_mode;
DELIMITER ;;
/*!50003 CREATE*/ /*!50003 TRIGGER stated AFTER UPDATE ON accounts FOR EACH ROW BEGIN
  INSERT INTO statements VALUES (NEW.balance);
END */;;
DELIMITER ;
SET sql_mode = @saved_mode;
-- Dump completed
`;

beforeAll(async () => {
  writeFileSync(setup, dump);
  rootUrl = await startServer(defineOracleMysql(), resources);
  root = resources.use(openDatabase('mysql', rootUrl));
  await root.query(`CREATE USER admin IDENTIFIED BY 'only-for-tests', teller IDENTIFIED BY 'only-for-tests';
    GRANT ALL ON *.* TO admin; GRANT ALL ON app.* TO teller`);
});
afterAll(() => resources.disposeAsync());

const headers = { cookie: 'session=known' };
const list: RequestList<'web' | 'db'> = {
  prepare: ({ web }) => web.request('POST /login', { headers }),
  requests: {
    first: ({ web }) => web.request('POST /deposit/1/1', { headers }),
    second: ({ web }) => web.request('POST /deposit/1/2', { headers }),
  },
};

async function explore(MODE: string, roleUser = 'admin', serviceUser = roleUser) {
  // This empties the server's cache of passwords.
  await root.query('FLUSH PRIVILEGES');
  const url = rootUrl.replace('root', `${roleUser}:only-for-tests`);
  const system = dtest.defineSystem({
    name: 'deposits',
    roles: {
      db: dtest.mysql({ url, setup, disposable: true }),
      web: {
        nodes: 1,
        command: [oraclePython, join(directory, 'service.py')],
        env: ({ port, roles }) => ({
          PORT: port,
          DATABASE_URL: roles.db?.url.replace(roleUser, serviceUser),
          MODE,
          ISOLATION: 'READ COMMITTED',
        }),
      },
    },
  });
  return dtest.explore(system, list, { store, preemptions: 1 });
}

it('a correct service is valid, and keeps its trigger', async () => {
  expect(await explore('correct')).toMatchObject({ valid: 'valid' });
  expect(await root.query('SHOW TRIGGERS')).toMatchObject([{ Trigger: 'stated' }]);
});

it('a lost update is found, with the rows of the trigger', async () => {
  await expect(explore('broken')).rejects.toThrow(/INVALID.*accounts\.balance, statements/);
});

it('a user of the service that cannot log in without TLS is explained', async () => {
  await expect(explore('correct', 'admin', 'teller')).rejects.toThrow(/UNKNOWN.*error 2061/s);
});

it('a user of the role without privileges is explained', async () => {
  await expect(explore('correct', 'teller')).rejects.toThrow('getConnectionUri(true)');
  expect(await root.query('SHOW TRIGGERS')).toMatchObject([{ Trigger: 'stated' }]);
});
