// A mapping function that leaves out the key, or a part of it, merges several objects into one.
import {
  type Column,
  findBest,
  isFilled,
  listColumns,
  type Exchange,
  toExchange,
} from '../mapping/draft/columns.ts';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import { formatValue } from '../mapping/mapping.ts';
import { sampleRecords } from '../record.ts';
import type { JsonObject } from '../../core/json.ts';
import { countUnexplainedReads } from './advice.ts';
import { ensureOrdered } from '../check/in-order.ts';
import type { OpenedHistory } from '../check/opened-history.ts';

/** The record of an operation or an invocation, and what the mapping made of it. */
interface Sample extends Exchange {
  readonly mapped: JsonObject;
}

/** Merged objects disturb many reads. A single stale read may disappear under any partition. */
const minUnexplainedReads = 2;
/** Each one costs a pass over the file. */
const maxCandidates = 8;

/** Finds the field that explains the most reads if it is added to the key, and the history with that key. */
export function findOmittedKey(
  history: OpenedHistory,
  mapping: MappingFunction,
): { readonly code: string; readonly history: OpenedHistory } | undefined {
  const unexplained = countUnexplainedReads(history) ?? 0;
  if (unexplained < minUnexplainedReads) return undefined;
  const samples = collectSamples(history, mapping);
  const candidates = listColumns(samples, 'reply')
    .filter((column) => mayBeKey(column, samples))
    .slice(0, maxCandidates)
    .map((column) => ({ code: column.code, history: history.reread({}, addKey(mapping, column)) }));
  const score = (each: { readonly history: OpenedHistory }): number =>
    unexplained - (countUnexplainedReads(each.history) ?? Infinity);
  return findBest(candidates, score, minUnexplainedReads - 1);
}

function collectSamples(history: OpenedHistory, mapping: MappingFunction): readonly Sample[] {
  const samples: Sample[] = [];
  const observe: MappingFunction = (record, source) => {
    const result = mapping(record, source);
    if (samples.length < sampleRecords && startsOperation(result)) {
      samples.push({ ...wrap({ ...record }), mapped: result as unknown as JsonObject });
    }
    return result;
  };
  ensureOrdered(history.reread({}, observe));
  return samples;
}

/** Under a field that follows the written values, such as a version, even a stale read is valid. */
function mayBeKey(column: Column, samples: readonly Sample[]): boolean {
  const read = (sample: Sample): string => formatValue(column.get(sample));
  const hasRole = ['process', 'node', 'op', 'key'].some((role) =>
    samples.every((each) => formatValue(each.mapped[role]) === read(each)),
  );
  if (hasRole || !isFilled(column, samples)) return false;
  const writes = samples.filter(({ mapped }) => (mapped.input ?? null) !== null);
  const identify = (each: Sample): string => JSON.stringify([read(each), each.mapped.key]);
  const objects = new Set(writes.map(identify));
  const values = new Set(writes.map((each) => identify(each) + formatValue(each.mapped.input)));
  return new Set(samples.map(read)).size > 1 && values.size > 1.5 * objects.size;
}

function addKey(mapping: MappingFunction, column: Column): MappingFunction {
  return (record, source) => {
    const result = mapping(record, source);
    if (!isSingle(result)) return result;
    const key = JSON.stringify([result.key, column.get(wrap(record))]);
    return { ...result, key: startsOperation(result) ? key : undefined };
  };
}

type Mapped = ReturnType<MappingFunction>;

function isSingle(result: Mapped): result is Exclude<Mapped, readonly unknown[] | null> {
  return result !== null && !Array.isArray(result);
}

function startsOperation(result: Mapped): boolean {
  return isSingle(result) && (!('type' in result) || result.type === 'invoke');
}

/** A column reads only the fields. */
function wrap(fields: JsonObject): Exchange {
  return toExchange({ fields, text: '', where: { file: '', line: 0 } });
}
