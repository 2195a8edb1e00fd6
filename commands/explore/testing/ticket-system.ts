import { findSystem } from '../../../plan/registry/find-system.ts';
import { findDatabaseAddress } from '../../../core/system/database.ts';
import { type RoleDefinition, defineSystem } from '../../../systems/custom/definition.ts';
import { startOnStage } from '../../../worlds/local/testing/heartbeats.ts';
import type { RequestList } from '../scenario.ts';

export const schema = `
  DROP TABLE IF EXISTS shows, sales, versions, audit, visits;
  CREATE TABLE shows (id int PRIMARY KEY, sold int, version int, changed timestamp DEFAULT now());
  CREATE TABLE sales (id varchar(36) PRIMARY KEY, buyer text, api_key text, receipt json, created timestamp DEFAULT now());
  CREATE TABLE versions (version int PRIMARY KEY);
  CREATE TABLE audit (id serial PRIMARY KEY, sale text, action text, created timestamp(6) DEFAULT current_timestamp(6));
  CREATE TABLE visits (page text);
  INSERT INTO shows (id, sold, version) VALUES (1, 1, 0);`;

/** Defines a system with `ticket-office.ts`. */
export function defineOffice(db: RoleDefinition, mode: string) {
  const web: RoleDefinition = {
    nodes: 1,
    command: [process.execPath, `${import.meta.dirname}/ticket-office.ts`],
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db?.url, MODE: mode }),
  };
  return defineSystem({ name: 'office', roles: { db, web } });
}

/** Lists a POST request for each path. */
export function listRequests(paths: Readonly<Record<string, string>>): RequestList<'web' | 'db'> {
  return {
    prepare: ({ db }) => db.query(schema),
    requests: Object.fromEntries(
      Object.entries(paths).map(([name, path]) => [name, ({ web }) => web.request(`POST ${path}`)]),
    ),
  };
}

/** Starts the server of a database role, and resolves with its URL. */
export async function startServer(
  db: RoleDefinition,
  resources: AsyncDisposableStack,
): Promise<string> {
  const system = await findSystem(defineSystem({ name: 'server', roles: { db } }));
  const { nodes } = resources.use(await startOnStage({ system, nodes: ['n1'], linkFaults: false }));
  const [database] = system.launch.databases;
  return database?.formatUrl(findDatabaseAddress(database, nodes)) ?? '';
}
