import {
  type Dialect,
  type ForeignKey,
  type Query,
  type Table,
  lockTimeoutSeconds,
} from './dialect.ts';

const listColumns = `
SELECT table_name AS owner, column_name AS name, column_key = 'PRI' AS isKey FROM information_schema.columns
WHERE table_schema = DATABASE() AND COALESCE(generation_expression, '') = '' AND table_name IN (
  SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type NOT IN ('VIEW', 'SEQUENCE'))
ORDER BY table_name, ordinal_position`;

const listForeignKeys = `
SELECT k.table_name AS owner, column_name AS \`column\`, k.referenced_table_name AS parent, referenced_column_name AS parentColumn,
  delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL') AS cascades
FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r USING (constraint_name, table_name)
WHERE k.table_schema = DATABASE() AND r.constraint_schema = DATABASE() AND referenced_column_name IS NOT NULL`;

const listTriggers = `SELECT trigger_name AS name FROM information_schema.triggers
WHERE trigger_schema = DATABASE() ORDER BY action_order`;

type Reference = ForeignKey & { readonly owner: string; readonly cascades: number };

const triggerPrefix = 'dtest_mark_';
/** MySQL cannot disable triggers, so each one checks this variable. */
const restoring = '@dtest_restoring';

const quote = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
const guard = (body: string): string =>
  `FOR EACH ROW IF ${restoring} IS NULL THEN ${body}\n; END IF`;

export async function openMysql(query: Query): Promise<Dialect> {
  const [database] = await query<{ name: string }>('SELECT DATABASE() AS name');
  const schema = quote(`dtest_snapshot_${database?.name}`);
  const columns = await query<{ owner: string; name: string; isKey: number }>(listColumns);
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
  const run = (script: string) => query(`SET lock_wait_timeout = ${lockTimeoutSeconds}; ${script}`);
  const countTruncates = async () =>
    JSON.stringify(await query("SHOW GLOBAL STATUS LIKE 'Com_truncate'"));
  let truncates = await countTruncates();
  return {
    schema,
    tables,
    quote,
    toText: (column) => `CAST(CONCAT(${column}) AS BINARY)`,
    formatSource: ({ path }) => path,
    insertOption: '',
    async watch() {
      for (const { name } of await query<{ name: string }>(listTriggers)) {
        const [trigger = {}] = await query<Record<string, string>>(
          `SHOW CREATE TRIGGER ${quote(name)}`,
        );
        const { sql_mode: mode, 'SQL Original Statement': text = '' } = trigger;
        if (text.includes(restoring)) continue;
        const guarded = text.replace(/FOR\s+EACH\s+ROW(.*)/is, (_, body: string) => guard(body));
        await run(
          `DROP TRIGGER ${quote(name)}; SET sql_mode = '${mode}'; ${guarded}; SET sql_mode = DEFAULT`,
        );
      }
      const cascades = references.filter((each) => each.cascades === 1);
      for (const table of tables) await run(createTriggers(table, tables, cascades, schema));
    },
    async hasMissedChanges() {
      const earlier = truncates;
      truncates = await countTruncates();
      return truncates !== earlier;
    },
    // The connection is dtest's own, so the settings can stay.
    runUnchecked: (script) =>
      run(
        `SET ${restoring} = 1, foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; BEGIN; ${script}; COMMIT`,
      ),
    async remove() {
      for (const { name } of await query<{ name: string }>(listTriggers)) {
        if (name.startsWith(triggerPrefix)) await run(`DROP TRIGGER ${quote(name)}`);
      }
      await run(`DROP SCHEMA IF EXISTS ${schema}`);
    },
  };
}

/** A cascade fires no trigger, so the table at which it starts marks all that it can reach. */
function createTriggers(
  table: Table,
  tables: readonly Table[],
  cascades: readonly Reference[],
  schema: string,
): string {
  const reached = new Set([table.name]);
  for (const name of reached) {
    for (const { owner, parent } of cascades) if (parent === name) reached.add(owner);
  }
  const index = tables.indexOf(table);
  const indexes = tables.flatMap(({ name }, at) => (reached.has(name) ? `(${at})` : []));
  const markOwn = `INSERT INTO ${schema}.written VALUES (${index})`;
  const markReached = `INSERT INTO ${schema}.written VALUES ${indexes.join()}`;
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
        `CREATE TRIGGER ${triggerPrefix}${event}_${index} AFTER ${event} ON ${table.path} ${guard(body)}`,
    )
    .join(';');
}
