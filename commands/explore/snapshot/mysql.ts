// cspell:ignore gtids isam
import {
  type Dialect,
  type ForeignKey,
  type Query,
  type Table,
  lockTimeoutSeconds,
} from './dialect.ts';
import {
  guard,
  guardTriggers,
  quote,
  resetTriggers,
  restoring,
  triggerPrefix,
} from './mysql-triggers.ts';

const listColumns = `
SELECT table_name AS owner, column_name AS name, column_key = 'PRI' AS isKey, data_type AS type
FROM information_schema.columns
WHERE table_schema = DATABASE() AND COALESCE(generation_expression, '') = '' AND table_name IN (
  SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type NOT IN ('VIEW', 'SEQUENCE'))
ORDER BY table_name, ordinal_position`;

const listForeignKeys = `
SELECT k.table_name AS owner, column_name AS \`column\`, k.referenced_table_name AS parent, referenced_column_name AS parentColumn,
  delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL') AS cascades
FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r USING (constraint_name, table_name)
WHERE k.table_schema = DATABASE() AND r.constraint_schema = DATABASE() AND referenced_column_name IS NOT NULL`;

const listNonTransactional = `
SELECT table_name AS name FROM information_schema.tables JOIN information_schema.engines USING (engine)
WHERE table_schema = DATABASE() AND transactions = 'NO'`;

type Reference = ForeignKey & { readonly owner: string; readonly cascades: number };

/** This mode accepts whatever a table can hold, such as a zero date. */
const settings = `SET lock_wait_timeout = ${lockTimeoutSeconds}, collation_connection = 'utf8mb4_general_ci',
  sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'`;

export async function openMysql(query: Query): Promise<Dialect> {
  const [database] = await query<{ name: string }>('SELECT DATABASE() AS name');
  const schema = quote(`dtest_snapshot_${database?.name}`);
  const columns = await query<{
    owner: string;
    name: string;
    isKey: number;
    type: Buffer | string;
  }>(listColumns);
  const references = await query<Reference>(listForeignKeys);
  const tables = Array.from(
    Map.groupBy(columns, ({ owner }) => owner),
    ([name, own]): Table => ({
      name,
      path: quote(name),
      columns: own.map((column) => column.name),
      primaryKey: own.flatMap((column) => (column.isKey === 1 ? column.name : [])),
      foreignKeys: references.filter(({ owner }) => owner === name),
    }),
  );
  // CONCAT turns a type such as MariaDB's UUID into text, but rejects a vector.
  const vectors = new Set(
    columns.flatMap(({ name, type }) => (String(type) === 'vector' ? quote(name) : [])),
  );
  const toText = (column: string): string =>
    `CAST(${vectors.has(column) ? column : `CONCAT(${column})`} AS BINARY)`;
  const run: Query = (script) => query(`${settings}; ${script}`);
  // No rollback may remove the mark of a write that stays. With GTIDs, no transaction may even write both kinds of tables.
  const nonTransactional = new Set(
    (await query<{ name: string }>(listNonTransactional)).map(({ name }) => name),
  );
  const getEngine = ({ name }: Table): string => (nonTransactional.has(name) ? 'MyISAM' : 'InnoDB');
  const getMarks = (table: Table): string => `${schema}.written_${getEngine(table)}`;
  const countTruncates = async () =>
    JSON.stringify(await query("SHOW GLOBAL STATUS LIKE 'Com_truncate'"));
  let truncates = await countTruncates();
  return {
    schema,
    tables,
    quote,
    toText,
    formatSource: ({ path }) => path,
    insertOption: '',
    createTable: 'CREATE TABLE',
    formatHash: (names) =>
      `CRC32(CONCAT_WS(',', ${names.map((name) => `COALESCE(CRC32(${toText(name)}), -1)`).join()}))`,
    getMarks,
    async watch() {
      await guardTriggers(run);
      for (const engine of new Set(tables.map(getEngine)))
        await run(`CREATE TABLE ${schema}.written_${engine} (id int) ENGINE = ${engine}`);
      const cascades = references.filter((each) => each.cascades === 1);
      for (const table of tables)
        await run(createTriggers(table, tables, cascades, getMarks(table)));
    },
    async hasMissedChanges() {
      const earlier = truncates;
      truncates = await countTruncates();
      return truncates !== earlier;
    },
    // The connection is dtest's own, so the settings can stay.
    runUnchecked: (script) =>
      run(`SET ${restoring} = 1, foreign_key_checks = 0; BEGIN; ${script}; COMMIT`).catch(
        async (error: unknown) => {
          // The next BEGIN or DDL would commit the part that has run.
          await query('ROLLBACK');
          throw error;
        },
      ),
    async remove() {
      await resetTriggers(run);
      await run(`DROP SCHEMA IF EXISTS ${schema}`);
    },
  };
}

/** A cascade fires no trigger, so the table at which it starts marks all that it can reach. */
function createTriggers(
  table: Table,
  tables: readonly Table[],
  cascades: readonly Reference[],
  marks: string,
): string {
  const reached = new Set([table.name]);
  for (const name of reached) {
    for (const { owner, parent } of cascades) if (parent === name) reached.add(owner);
  }
  const index = tables.indexOf(table);
  const indexes = tables.flatMap(({ name }, at) => (reached.has(name) ? `(${at})` : []));
  const markOwn = `INSERT INTO ${marks} VALUES (${index})`;
  const markReached = `INSERT INTO ${marks} VALUES ${indexes.join()}`;
  const unchanged = cascades
    .filter(({ parent }) => parent === table.name)
    .map(({ parentColumn }) => `OLD.${quote(parentColumn)} <=> NEW.${quote(parentColumn)}`);
  const bodies = {
    INSERT: markOwn,
    UPDATE: `IF ${unchanged.join(' AND ') || 'TRUE'} THEN ${markOwn}; ELSE ${markReached}; END IF`,
    DELETE: markReached,
  };
  return Object.entries(bodies)
    .map(
      ([event, body]) =>
        `CREATE TRIGGER ${triggerPrefix}${event}_${index} AFTER ${event} ON ${table.path} FOR EACH ROW ${guard(body)}`,
    )
    .join(';');
}
