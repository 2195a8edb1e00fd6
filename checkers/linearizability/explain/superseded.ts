import type { Json } from '../../../core/json.ts';
import { valueKey } from '../../models/value.ts';
import type { Partition } from '../partition.ts';
import type { Access } from './overwritten.ts';

/**
 * Indexes of the operations that prove a value stale although its write overlaps the newer write.
 */
export interface StalenessProof {
  readonly newer: Json;
  /** Shows the newer value, and ended before the culprit began. */
  readonly witness: number;
  /** Shows the older value, and ended before `later` began, which shows the newer one. */
  readonly earlier: number;
  readonly later: number;
}

/**
 * Finds proof that the operation at `stuck` observed a superseded value, by inferring the order of
 * overlapping writes from reads; returns null if there is none. A value that is written once
 * occupies the register for one interval, so it cannot be observed both before and after another
 * such value.
 */
export function findSuperseding(
  accesses: readonly Access[],
  { operations }: Partition,
  { stuck, init }: { readonly stuck: number; readonly init: Json },
): StalenessProof | null {
  const callOf = (at: number): number => operations.calls[at] ?? 0;
  const returnOf = (at: number): number => operations.returns[at] ?? Infinity;
  const shown = accesses.flatMap(({ found, left }, at) => [
    ...(left === undefined ? [] : [{ at, value: left, isWrite: true }]),
    ...(found === undefined || returnOf(at) === Infinity
      ? []
      : [{ at, value: found, isWrite: false }]),
  ]);
  const intervals = [...Map.groupBy(shown, ({ value }) => valueKey(value))]
    .filter(
      ([key, own]) => key !== valueKey(init) && own.filter(({ isWrite }) => isWrite).length === 1,
    )
    .map(([key, own]) => ({
      key,
      first: own.reduce((one, other) => (returnOf(other.at) < returnOf(one.at) ? other : one)),
      last: own.reduce((one, other) => (callOf(other.at) > callOf(one.at) ? other : one)),
    }));
  const older = intervals.find(({ key }) => key === valueKey(accesses[stuck]?.found ?? null));
  if (older === undefined) return null;
  const earlier = older.first.at;
  const newer = intervals.find(
    ({ key, first, last }) =>
      key !== older.key &&
      returnOf(first.at) < callOf(stuck) &&
      returnOf(earlier) < callOf(last.at),
  );
  if (newer === undefined) return null;
  return { newer: newer.first.value, witness: newer.first.at, earlier, later: newer.last.at };
}
