import { isUtf8 } from 'node:buffer';

/** The values of a row as text, by column. */
export type Row = Readonly<Record<string, string | null>>;

export interface Table {
  /** As the user writes it in `ignore`. */
  readonly name: string;
  /** Quoted and qualified. */
  readonly path: string;
  /** Without generated columns, which cannot be restored and follow from the others. */
  readonly columns: readonly string[];
  readonly primaryKey: readonly string[];
  readonly foreignKeys: readonly ForeignKey[];
}

export interface ForeignKey {
  readonly column: string;
  readonly parent: string;
  readonly parentColumn: string;
}

export type Query = <Result>(sql: string) => Promise<Result[]>;

/** What differs between SQL servers. */
export interface Dialect {
  /** The quoted name of the schema with the copies, and with the marks. */
  readonly schema: string;
  readonly tables: readonly Table[];
  readonly quote: (name: string) => string;
  /** Returns an expression that the driver does not convert. */
  readonly toText: (column: string) => string;
  /** Returns what follows FROM to get only the table's own rows. */
  readonly formatSource: (table: Table) => string;
  /** Lets an INSERT set identity columns. */
  readonly insertOption: string;
  /** The command that creates a copy. */
  readonly createTable: string;
  /** Returns an integer expression that depends on the values of these quoted columns. */
  readonly formatHash: (columns: readonly string[]) => string;
  /** Returns the path of the table that receives this table's index when it changes. */
  readonly getMarks: (table: Table) => string;
  /** Creates the tables of marks, and the triggers that fill them. */
  watch(): Promise<void>;
  /** Whether a table may have changed without its trigger since the last call. */
  hasMissedChanges?(): Promise<boolean>;
  /** Names the data outside of tables that has changed since `watch`. It cannot be restored. */
  listOtherChanges?(): Promise<readonly string[]>;
  /** Runs a script that writes these tables as one transaction, without triggers and foreign keys. */
  runUnchecked(script: string, tables: readonly Table[]): Promise<unknown>;
  /** Drops the triggers and the schema, if they exist. */
  remove(): Promise<unknown>;
}

/** A transaction that the application keeps open must not block dtest forever. */
export const lockTimeoutSeconds = 20;

/** Removes the schema and the case, in which a statement and the catalog may differ. */
export function getBareName(table: string): string {
  return table.slice(table.indexOf('.') + 1).toLowerCase();
}

/** Returns text as it is, and other bytes in hexadecimal. */
export function decodeBytes(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : `\\x${bytes.toString('hex')}`;
}
