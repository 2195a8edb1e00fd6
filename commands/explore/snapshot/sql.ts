/*
 * The prepared rows of an SQL database. Each table is copied once within the server, so that no value
 * is converted. Triggers then record which tables change, also through other triggers and cascades,
 * and only those are read and restored. Sequences keep running, as they do after a rollback.
 */
import { subtract } from '../../../core/collections/arrays.ts';
import { UsageError } from '../../../core/failure.ts';
import { count } from '../../../reports/format.ts';
import type { DatabaseClient } from '../../../systems/databases/database-client.ts';
import { type Dialect, type Query, type Row, type Table, decodeBytes } from './dialect.ts';
import { openMysql } from './mysql.ts';
import { openPostgres } from './postgres.ts';

/** A row that differs from the snapshot. Without a primary key, an update is a deletion and an insertion. */
export interface RowChange {
  readonly table: Table;
  readonly before?: Row | undefined;
  readonly after?: Row | undefined;
}

const maxTables = 1000;
const maxRows = 10_000;
/** Background work of the application can deadlock with a restore. */
const maxAttempts = 3;

export class SqlSnapshot {
  readonly tables: readonly Table[];
  /** The tables that are too large to copy. No request may write them, unless they are ignored. */
  readonly #large = new Set<Table>();
  readonly #query: Query;
  readonly #dialect: Dialect;
  readonly #ignored: readonly string[];
  readonly #copiedRows = new Map<Table, readonly Row[]>();
  /** Of each table that has a copy and is not ignored. */
  readonly #checksums = new Map<Table, string>();
  /** Since the last restore. */
  readonly #written = new Set<Table>();

  /** The client must have no other user, because a restore changes the settings of its sessions. */
  static async take(
    protocol: 'postgres' | 'mysql',
    client: DatabaseClient,
    ignored: readonly string[] = [],
  ): Promise<SqlSnapshot> {
    const query = client.query.bind(client) as Query;
    const dialect = await (protocol === 'mysql' ? openMysql(query) : openPostgres(query));
    const snapshot = new SqlSnapshot(query, dialect, ignored);
    try {
      await snapshot.#copy();
    } catch (error) {
      // If this fails too, the next snapshot removes what is left.
      await Promise.allSettled([snapshot.remove()]);
      throw error;
    }
    return snapshot;
  }

  private constructor(query: Query, dialect: Dialect, ignored: readonly string[]) {
    this.tables = dialect.tables;
    this.#query = query;
    this.#dialect = dialect;
    this.#ignored = ignored;
  }

  async listChanges(): Promise<readonly RowChange[]> {
    const changes: RowChange[] = [];
    for (const table of await this.#listWritten()) {
      if (this.#ignored.includes(table.name)) continue;
      const rows = await this.#read(table, this.#dialect.formatSource(table));
      if (this.#large.has(table) || rows.length > 2 * maxRows) {
        throw new UsageError(
          `expected at most ${count(maxRows)} rows in a table that the requests write, but ${table.name} has more; prepare fewer rows, or add it to \`ignore\``,
        );
      }
      const copied = this.#copiedRows.get(table) ?? (await this.#read(table, this.#getCopy(table)));
      this.#copiedRows.set(table, copied);
      changes.push(...compareRows(table, copied, rows));
    }
    return changes;
  }

  async restore(): Promise<void> {
    for (const [marks, tables] of Map.groupBy(await this.#listWritten(), this.#dialect.getMarks))
      await this.#restoreTables(tables, marks);
    this.#written.clear();
  }

  /**
   * Restores the rows, and compares every table with its copy. Returns the names of those that differ,
   * because a write fired no trigger or the restore had side effects. The next restore includes them.
   */
  async verify(): Promise<readonly string[]> {
    await this.restore();
    const differing: Table[] = [];
    for (const [table, checksum] of this.#checksums) {
      if ((await this.#readChecksum(table, this.#dialect.formatSource(table))) !== checksum)
        differing.push(table);
    }
    // Background work may have written since the restore.
    const written = await this.#listWritten();
    const missed = differing.filter((table) => !written.includes(table));
    for (const table of missed) this.#written.add(table);
    return [
      ...missed.map(({ name }) => name),
      ...((await this.#dialect.listOtherChanges?.()) ?? []),
    ];
  }

  async remove(): Promise<void> {
    await this.#dialect.remove();
  }

  async #restoreTables(written: readonly Table[], marks: string, attempt = 1): Promise<void> {
    const { formatSource, insertOption, quote } = this.#dialect;
    const indexes = written.map((table) => this.tables.indexOf(table));
    const statements = [`DELETE FROM ${marks} WHERE id IN (${indexes.join()})`];
    for (const table of written.filter((each) => !this.#large.has(each))) {
      statements.push(
        `DELETE FROM ${formatSource(table)}`,
        `INSERT INTO ${table.path} (${table.columns.map(quote).join()}) ${insertOption} SELECT * FROM ${this.#getCopy(table)}`,
      );
    }
    await this.#dialect.runUnchecked(statements.join(';'), written).catch((error: unknown) => {
      if (attempt === maxAttempts) throw error;
      return this.#restoreTables(written, marks, attempt + 1);
    });
  }

  async #copy(): Promise<void> {
    const { schema, createTable, formatSource, quote } = this.#dialect;
    if (this.tables.length > maxTables) {
      throw new UsageError(
        `expected at most ${count(maxTables)} tables, got ${count(this.tables.length)}; write a scenario with assertions`,
      );
    }
    // A missing privilege must show before any request has changed a row.
    await this.#dialect.runUnchecked('SELECT 1', []);
    await this.remove();
    await this.#query(`CREATE SCHEMA ${schema}`);
    await this.#dialect.watch();
    for (const table of this.tables) {
      const select = `SELECT ${table.columns.map(quote).join()} FROM ${formatSource(table)}`;
      if ((await this.#query(`${select} LIMIT 1 OFFSET ${maxRows}`)).length > 0) {
        this.#large.add(table);
        continue;
      }
      const copy = this.#getCopy(table);
      await this.#query(`${createTable} ${copy} AS ${select}`);
      if (!this.#ignored.includes(table.name))
        this.#checksums.set(table, await this.#readChecksum(table, copy));
    }
  }

  async #readChecksum({ columns }: Table, source: string): Promise<string> {
    const { formatHash, quote } = this.#dialect;
    return JSON.stringify(
      await this.#query(
        `SELECT count(*) AS size, sum(${formatHash(columns.map(quote))}) AS hash FROM ${source}`,
      ),
    );
  }

  #getCopy(table: Table): string {
    return `${this.#dialect.schema}.copy_${this.tables.indexOf(table)}`;
  }

  async #listWritten(): Promise<readonly Table[]> {
    const marks: { id: number }[] = [];
    for (const path of new Set(this.tables.map(this.#dialect.getMarks)))
      marks.push(...(await this.#query<{ id: number }>(`SELECT DISTINCT id FROM ${path}`)));
    const hasMissed = (await this.#dialect.hasMissedChanges?.()) === true;
    for (const [index, table] of this.tables.entries()) {
      if (marks.some(({ id }) => id === index) || (hasMissed && !this.#large.has(table)))
        this.#written.add(table);
    }
    return [...this.#written];
  }

  async #read({ columns }: Table, source: string): Promise<readonly Row[]> {
    const { quote, toText } = this.#dialect;
    const values = columns.map((column, at) => `${toText(quote(column))} AS v${at}`);
    const rows = await this.#query<Record<string, Buffer | string | null>>(
      `SELECT ${values.join()} FROM ${source} LIMIT ${2 * maxRows + 1}`,
    );
    return rows.map((row) =>
      Object.fromEntries(columns.map((column, at) => [column, decode(row[`v${at}`])])),
    );
  }
}

function decode(value: Buffer | string | null = null): string | null {
  return Buffer.isBuffer(value) ? decodeBytes(value) : value;
}

function compareRows(
  table: Table,
  copied: readonly Row[],
  current: readonly Row[],
): readonly RowChange[] {
  const { primaryKey, columns } = table;
  const hasKey = primaryKey.length > 0 && primaryKey.every((column) => columns.includes(column));
  const identify = (row: Row) =>
    hasKey ? JSON.stringify(primaryKey.map((column) => row[column])) : row;
  const changes = new Map<unknown, RowChange>();
  for (const before of subtract(copied, current, JSON.stringify))
    changes.set(identify(before), { table, before });
  for (const after of subtract(current, copied, JSON.stringify)) {
    changes.set(identify(after), { ...changes.get(identify(after)), table, after });
  }
  return [...changes.values()];
}
