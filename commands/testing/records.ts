// Builders of short handwritten histories.
export type Row = Readonly<Record<string, unknown>>;

export function toJsonLines(records: readonly unknown[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}

/** Whole operations, one after the other. */
export function sequence(...rows: readonly Row[]): readonly Row[] {
  return rows.map((row, at) => ({ client: at % 2, start: 100 * at, end: 100 * at + 50, ...row }));
}

export const put = (value: unknown, more?: Row): Row => ({ op: 'put', key: 'k', value, ...more });
export const get = (value: unknown, more?: Row): Row => ({ op: 'get', key: 'k', value, ...more });
export const write = (value: unknown, more?: Row): Row => ({ f: 'write', value, ...more });
export const read = (value: unknown, more?: Row): Row => ({ f: 'read', value, ...more });
