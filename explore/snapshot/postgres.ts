// cspell:ignore attgenerated attisdropped attname attnum attrelid confkey confrelid conkey conrelid contype
// cspell:ignore nspname plpgsql relispartition relkind relname relnamespace
import { type Dialect, type Query, type Table, lockTimeoutSeconds } from './dialect.ts';

const schema = 'dtest_snapshot';

/** A partitioned table counts as one, since a generated key may choose the partition. */
const listTables = `
WITH tables AS (
  SELECT c.oid, relkind = 'p' AS "isPartitioned", format('%I.%I', nspname, relname) AS path,
    concat_ws('.', nullif(nspname, 'public'), relname) AS name
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND NOT relispartition AND nspname !~ '^(pg_|information_schema$|${schema}$)')
SELECT t.*,
  ARRAY(SELECT attname::text FROM pg_attribute
    WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum) AS columns,
  ARRAY(SELECT attname::text FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
    WHERE conrelid = t.oid AND contype = 'p') AS "primaryKey",
  ARRAY(SELECT json_build_object('column', own.attname, 'parent', parent.name, 'parentColumn', other.attname)
    FROM pg_constraint JOIN tables parent ON parent.oid = confrelid CROSS JOIN unnest(conkey, confkey) AS pair(one, two)
    JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = one
    JOIN pg_attribute other ON other.attrelid = confrelid AND other.attnum = two
    WHERE conrelid = t.oid) AS "foreignKeys"
FROM tables t ORDER BY name`;

const createMarker = `CREATE FUNCTION ${schema}.mark() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS
  'BEGIN INSERT INTO ${schema}.written VALUES (TG_ARGV[0]::int); RETURN NULL; END'`;

export async function openPostgres(query: Query): Promise<Dialect> {
  const tables = await query<Table & { readonly isPartitioned: boolean }>(listTables);
  const partitioned = new Set<Table>(tables.filter(({ isPartitioned }) => isPartitioned));
  const run = (script: string) =>
    query(
      `SET LOCAL lock_timeout = '${lockTimeoutSeconds}s'; SET LOCAL synchronous_commit = off; ${script}`,
    );
  return {
    schema,
    tables,
    quote: (name) => `"${name.replaceAll('"', '""')}"`,
    toText: (column) => `${column}::text`,
    formatSource: (table) => (partitioned.has(table) ? table.path : `ONLY ${table.path}`),
    insertOption: 'OVERRIDING SYSTEM VALUE',
    async watch() {
      await run(createMarker);
      for (const [index, { path }] of tables.entries()) {
        const action = `EXECUTE FUNCTION ${schema}.mark(${index})`;
        await run(`CREATE TRIGGER dtest_write AFTER INSERT OR UPDATE OR DELETE ON ${path} FOR EACH ROW ${action};
          CREATE TRIGGER dtest_truncate AFTER TRUNCATE ON ${path} ${action}`);
      }
    },
    runUnchecked: (script) => run(`SET LOCAL session_replication_role = replica; ${script}`),
    remove: () => run(`DROP SCHEMA IF EXISTS ${schema} CASCADE`),
  };
}
