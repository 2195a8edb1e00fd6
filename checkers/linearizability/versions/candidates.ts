import { type Row, type VersionTable, isCreator, isOptional, listGaps } from './table.ts';

/** The indeterminate operations that a search may linearize. */
export interface Candidates {
  /** The updates that no result depends on, in call order. */
  readonly spare: readonly Row[];
  /** The operations that may change the state without creating a version. */
  readonly others: readonly Row[];
  /**
   * Lists the updates that were called by a given time and may create a version, the likeliest first.
   * It skips the spare updates before the index `firstSpare`.
   */
  listUpdates(version: number, calledBy: number, firstSpare: number): Iterable<Row>;
}

/** Creates the candidates. A `reserved` update is the first choice for its version, and is not spare. */
export function createCandidates(
  table: VersionTable,
  reserved: ReadonlyMap<number, Row> = new Map(),
): Candidates {
  const taken = new Set(reserved.values());
  const spare = table.unplaced.filter((row) => isOptionalUpdate(row) && !taken.has(row));
  return {
    spare,
    others: table.rows.filter((row) => isOptional(row) && !row.isRead && !row.isUpdate),
    *listUpdates(version, calledBy, firstSpare) {
      const creators = table.creators.get(version) ?? [];
      if (creators.some(isCreator)) return;
      const preferred = reserved.get(version);
      yield* listCalled(preferred === undefined ? creators : [preferred], calledBy);
      const read = table.observations.get(version)?.[0]?.read;
      if (read === undefined) yield* listCalled(spare, calledBy, firstSpare);
      else yield* listCalled(table.findWriters(read), calledBy);
    },
  };
}

function isOptionalUpdate(row: Row): boolean {
  return isOptional(row) && row.isUpdate;
}

function* listCalled(rows: readonly Row[], calledBy: number, from = 0): Generator<Row> {
  for (let at = from; at < rows.length; at++) {
    const row = rows[at] as Row;
    if (row.calledAt > calledBy) return;
    if (isOptionalUpdate(row)) yield row;
  }
}

/**
 * Chooses an indeterminate writer for each gap whose value was read, so that no earlier gap uses it
 * up. It takes the last one that was called in time, because earlier ones fit more gaps.
 */
export function reserveWriters(table: VersionTable): ReadonlyMap<number, Row> {
  const reserved = new Map<number, Row>();
  const byWriters = Map.groupBy(listGaps(table), ({ observed: [first] }) =>
    first === undefined ? null : table.findWriters(first.read),
  );
  for (const [writers, gaps] of byWriters) {
    if (writers?.every(isOptional) !== true) continue;
    const available: Row[] = [];
    let called = 0;
    for (const { version, neededBy } of gaps) {
      while ((writers[called]?.calledAt ?? Infinity) <= neededBy.returnedAt)
        available.push(writers[called++] as Row);
      const writer = available.pop();
      if (writer !== undefined) reserved.set(version, writer);
    }
  }
  return reserved;
}
