// cspell:ignore attgenerated attisdropped attname attnum attrelid confkey confrelid conkey conrelid contype
// cspell:ignore nspname plpgsql relispartition relkind relname relnamespace
// cspell:ignore conislocal conname constraintdef convalidated hashtext indisprimary indrelid largeobject loid pageno
// cspell:ignore regclass relid relreplident tgenabled tgname tgrelid unlogged
import { passCommitGate } from '../commit-gate.ts';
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
  ARRAY(SELECT relid::text FROM pg_partition_tree(t.oid) JOIN pg_class p ON p.oid = relid WHERE level > 0 AND relkind = 'r') AS partitions,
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

/**
 * What would disturb a restore even in a replica session: a trigger that fires there, a check that old
 * rows may violate, and the publication of a table without a key. Each is suspended only within the
 * transaction of the restore, so no error can leave it so.
 */
const listObstacles = `
SELECT coalesce(pg_partition_root(id)::oid, id) AS owner,
  format('ALTER TABLE %s %s', id::regclass, suspend) AS suspend, format('ALTER TABLE %s %s', id::regclass, resume) AS resume
FROM (
  SELECT tgrelid, format('DISABLE TRIGGER %I', tgname),
    format('ENABLE %s TRIGGER %I', CASE tgenabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END, tgname)
  FROM pg_trigger WHERE tgenabled IN ('A', 'R')
  UNION ALL
  SELECT conrelid, format('DROP CONSTRAINT %I', conname),
    format('ADD CONSTRAINT %I %s; COMMENT ON CONSTRAINT %I ON %s IS %L',
      conname, pg_get_constraintdef(oid), conname, conrelid::regclass, obj_description(oid, 'pg_constraint'))
  FROM pg_constraint WHERE contype = 'c' AND conislocal AND NOT convalidated
  UNION ALL
  SELECT oid, 'REPLICA IDENTITY FULL', 'REPLICA IDENTITY ' || CASE relreplident WHEN 'd' THEN 'DEFAULT' ELSE 'NOTHING' END
  FROM pg_class WHERE relkind = 'r' AND EXISTS (SELECT FROM pg_publication)
    AND (relreplident = 'n' OR relreplident = 'd' AND oid NOT IN (SELECT indrelid FROM pg_index WHERE indisprimary))
) AS obstacles (id, suspend, resume)`;

const hashLargeObjects = `SELECT loid || ' ' || sum(hashtext(pageno || data::text)) AS hash FROM pg_largeobject GROUP BY loid`;

interface CatalogTable extends Table {
  readonly oid: number;
  readonly isPartitioned: boolean;
  readonly partitions: readonly string[];
}

interface Obstacle {
  readonly owner: number;
  readonly suspend: string;
  readonly resume: string;
}

/** No publication includes an unlogged table. */
const createTable = 'CREATE UNLOGGED TABLE';

const createMarker = `CREATE FUNCTION ${schema}.mark() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS
  'BEGIN INSERT INTO ${schema}.written VALUES (TG_ARGV[0]::int); ${passCommitGate}; RETURN NULL; END'`;

export async function openPostgres(query: Query): Promise<Dialect> {
  const tables = await query<CatalogTable>(listTables);
  const partitioned = new Set<Table>(tables.filter(({ isPartitioned }) => isPartitioned));
  const run = (script: string) =>
    query(
      `SET LOCAL lock_timeout = '${lockTimeoutSeconds}s'; SET LOCAL synchronous_commit = off; ${script}`,
    );
  const listLargeObjects = async () =>
    new Set((await query<{ hash: string }>(hashLargeObjects)).map(({ hash }) => hash));
  let largeObjects = new Set<string>();
  let obstacles: readonly Obstacle[] = [];
  return {
    schema,
    tables,
    quote: (name) => `"${name.replaceAll('"', '""')}"`,
    toText: (column) => `${column}::text`,
    formatSource: (table) => (partitioned.has(table) ? table.path : `ONLY ${table.path}`),
    insertOption: 'OVERRIDING SYSTEM VALUE',
    createTable,
    formatHash: (columns) => `hashtext(ROW(${columns.join()})::text COLLATE "C")`,
    getMarks: () => `${schema}.written`,
    async watch() {
      obstacles = await query<Obstacle>(listObstacles);
      const [access] = await query<{ canRead: boolean }>(
        `SELECT has_table_privilege('pg_largeobject', 'SELECT') AS "canRead"`,
      );
      if (access?.canRead) largeObjects = await listLargeObjects();
      await run(`${createTable} ${schema}.written (id int); ${createMarker}`);
      for (const [index, table] of tables.entries()) await run(createTriggers(table, index));
    },
    async listOtherChanges() {
      // A new large object is harmless, because no restored row refers to it.
      const isIntact = largeObjects.size === 0 || largeObjects.isSubsetOf(await listLargeObjects());
      return isIntact ? [] : ['pg_largeobject'];
    },
    runUnchecked(script, written) {
      const owners = new Set(tables.filter((each) => written.includes(each)).map(({ oid }) => oid));
      const own = obstacles.filter(({ owner }) => owners.has(owner));
      const statements = [
        ...own.map(({ suspend }) => suspend),
        script,
        ...own.map(({ resume }) => resume),
      ];
      return run(
        `SET LOCAL session_replication_role = replica; SET LOCAL dtest.restoring = 'on'; ${statements.join(';')}`,
      );
    },
    remove: () => run(`DROP SCHEMA IF EXISTS ${schema} CASCADE`),
  };
}

/** The triggers also fire in a replica session of the application. Partitions inherit only row triggers. */
function createTriggers({ path, partitions }: CatalogTable, index: number): string {
  const create = (name: string, events: string, target: string, level: string): string =>
    `CREATE TRIGGER ${name} AFTER ${events} ON ${target} FOR EACH ${level}
      WHEN (current_setting('dtest.restoring', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION ${schema}.mark(${index});
    ALTER TABLE ${target} ENABLE ALWAYS TRIGGER ${name}`;
  return [
    create('dtest_write', 'INSERT OR UPDATE OR DELETE', path, 'ROW'),
    ...[path, ...partitions].map((each) => create('dtest_truncate', 'TRUNCATE', each, 'STATEMENT')),
  ].join(';');
}
