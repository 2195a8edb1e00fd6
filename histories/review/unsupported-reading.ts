// Even a faulty system returns values that it was given. If many results come from nowhere, a field of the
// file was probably misread. Stale results are no such evidence, however many there are.
import { isZero } from '../mapping/layout.ts';
import { minRecordedOperations } from '../record.ts';
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import { type HistoryEvent, type Key, type OpEvent, isFaultEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import {
  type Access,
  hasMicroOperations,
  isEmpty,
  isRead,
  listReads,
  listWrites,
} from '../check/accesses.ts';
import { inferFirstValues } from '../check/first-values.ts';

const maxEvents = 200_000;
/** Fewer values may be anomalies, or placeholders for errors. */
const minUnexplainedValues = 3;
const minUnexplainedShare = 0.1;
/** If no result is explained, this many suffice in a history of any length. */
const minResults = 5;

/** The cause that concerns only the order of the operations. */
export const writtenLater =
  'was written only later, so clients may have different clocks, or the times or the order of the records may be misread';

/** The cause if no operation of the file has the value as its input. */
export const neverWritten =
  'was never written, so inputs or results may be encoded or in other fields';

/** After any other update, such as an increment, a result need not be an input. */
const verbatimUpdates = new Set(['write', 'put', 'cas', 'append', 'delete', 'enqueue', 'push']);

/** What the successful operations of one name found in their keys. */
interface Results {
  explained: number;
  /** The empty results that followed an acknowledged write. */
  empty: number;
  readonly unexplained: Access[];
}

/**
 * Describes why the data do not support the way in which a history was read, or returns null. Unless the
 * layout `isGuessed`, the only such evidence is that no read returned a written value.
 */
export function describeUnsupportedReading(
  events: Iterable<HistoryEvent>,
  isGuessed: boolean,
): string | null {
  const { byOperation, written, operations } = collectResults(events, isGuessed);
  if (byOperation.size === 0) return null;
  const first = inferFirstValues({ events: () => events });
  // A zero may stand for an absent key.
  const isEarly = (access: Access): boolean => !isZero(access.value) && written.explains(access);
  const isUniform = first.values.length === 1 && !first.hasEmptyKey;
  const mayBeInitial = (access: Access): boolean =>
    valueKey(first.of(access.key ?? null) ?? null) === valueKey(access.value) &&
    (isUniform || !isEarly(access));
  const isLong = isGuessed && operations >= minRecordedOperations;
  const hasReadBack = [...byOperation.values()].some(({ explained }) => explained > 0);
  for (const [op, { explained, empty, unexplained: all }] of byOperation) {
    if (!isGuessed && op !== 'read' && op !== 'get') continue;
    if (isLong && !hasReadBack && all.length === 0 && empty >= minResults)
      return `no ${op} returned a value, although writes succeeded, so the results may be in another field`;
    const unexplained = all.filter((access) => !mayBeInitial(access));
    const values = new Set(unexplained.map(({ value }) => valueKey(value))).size;
    const total = explained + all.length;
    const isUnrelated = !hasReadBack && values >= minResults;
    const isFrequent =
      (values >= minUnexplainedValues && unexplained.length >= minUnexplainedShare * total) ||
      (op === 'cas' && values > 0 && explained === 0);
    // No system knows a value before it is given one, so one such result refutes the times.
    const early = isLong ? unexplained.filter(isEarly) : [];
    const evidence = isUnrelated || (isLong && isFrequent) ? unexplained : early;
    if (evidence.length === 0) continue;
    const [cause, [sample]] = [
      ...Map.groupBy(evidence, (access) => written.describeCause(access)),
    ].reduce((one, other) => (other[1].length > one[1].length ? other : one));
    const verb = op === 'cas' ? 'expected' : 'returned';
    return `${evidence.length} of ${total} successful ${op} operations ${verb} a value such as ${formatValue(sample?.value ?? null)} that ${cause}`;
  }
  return null;
}

function collectResults(
  events: Iterable<HistoryEvent>,
  isGuessed: boolean,
): {
  readonly byOperation: ReadonlyMap<string, Results>;
  readonly written: WrittenValues;
  readonly operations: number;
} {
  const byOperation = new Map<string, Results>();
  const written = new WrittenValues();
  const invocations = new Map<number, OpEvent>();
  const computedKeys = new Set<Key | undefined>();
  const acknowledgedKeys = new Set<Key | undefined>();
  let operations = 0;
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    const { op, phase, key, process } = event;
    if (phase === 'invoke') {
      if (2 * ++operations > maxEvents) break;
      invocations.set(process, event);
      if (!isRead(op) && !verbatimUpdates.has(op) && !hasMicroOperations(event))
        computedKeys.add(key);
      for (const access of listWrites(event)) written.add(access, op === 'append');
    }
    if (phase !== 'ok' || computedKeys.has(key)) continue;
    const invocation = invocations.get(process) ?? event;
    const results = byOperation.get(op) ?? { explained: 0, empty: 0, unexplained: [] };
    byOperation.set(op, results);
    for (const access of op === 'cas' ? listExpected(invocation) : listReads(event)) {
      if (isEmpty(access.value)) results.empty += Number(acknowledgedKeys.has(access.key));
      else if (written.explains(access)) results.explained++;
      else results.unexplained.push(access);
    }
    if (!isGuessed && (results.explained > 0 || op === 'append'))
      return { byOperation: new Map(), written, operations };
    for (const access of listWrites(invocation)) acknowledgedKeys.add(access.key);
  }
  // Reads without any write are for other checkers, such as `monotonic`.
  if (acknowledgedKeys.size === 0 && !isGuessed) byOperation.clear();
  return { byOperation, written, operations };
}

function listExpected({ key, value }: OpEvent): readonly Access[] {
  return Array.isArray(value) ? [{ key, value: (value as readonly Json[])[0] ?? null }] : [];
}

/** The values that operations have tried to write so far. */
class WrittenValues {
  private readonly keysByValue = new Map<string | number, Set<Key | undefined>>();
  private readonly suffixLengths = new Set<number>();

  add({ key, value }: Access, isAppended: boolean): void {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    if (isAppended) this.suffixLengths.add(text.length);
    for (const id of isAppended ? [valueKey(value), valueKey(text)] : [valueKey(value)])
      this.keysByValue.set(id, (this.keysByValue.get(id) ?? new Set()).add(key));
  }

  explains({ key, value }: Access): boolean {
    return this.findKeys(value).some((keys) => keys.has(key));
  }

  /** Call it after all writes have been added. */
  describeCause(access: Access): string {
    if (this.explains(access)) return writtenLater;
    return this.findKeys(access.value).length > 0
      ? 'was written only to other keys, so the keys may be misread'
      : neverWritten;
  }

  /** A list or an appended string ends with its latest write. */
  private findKeys(value: Json): readonly ReadonlySet<Key | undefined>[] {
    const endings =
      typeof value === 'string'
        ? [...this.suffixLengths].map((length) => value.slice(-length))
        : Array.isArray(value)
          ? (value as readonly Json[]).slice(-1)
          : [];
    return [value, ...endings].flatMap((each) => this.keysByValue.get(valueKey(each)) ?? []);
  }
}
