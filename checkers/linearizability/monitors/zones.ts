import type { Operations } from '../operations.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import { lowerBound } from './points.ts';

/** The zones of the chains of a register (see `unique-register.ts`), built one after the other. */
export interface Zones {
  /** Begins a zone. The zone of the initial value begins before all events. */
  begin(isInitial: boolean): void;
  /**
   * Adds operations that come after all others of the zone, given by the one that returned first
   * and the one that was called last. False if one of them returned before an earlier operation of
   * the zone was called.
   */
  add(firstReturned: number, lastCalled: number): boolean;
  /** When the last operation of this zone returned, so far. */
  end(): number;
  count(): number;
  readonly firstReturns: Float64Array;
  readonly lastCalls: Float64Array;
  /** For each zone, the return of the operation that was called last. */
  readonly ends: Float64Array;
}

/**
 * Creates a builder of a register's zones: for each write and the operations that depend on its
 * value, the interval between their first return and last call (see `unique-register.ts`).
 */
export function createZones({ calls, returns }: Operations, maxZones: number): Zones {
  const firstReturns = new Float64Array(maxZones);
  const lastCalls = new Float64Array(maxZones);
  const ends = new Float64Array(maxZones);
  let at = -1;
  return {
    firstReturns,
    lastCalls,
    ends,
    count: () => at + 1,
    begin(isInitial) {
      at++;
      // This is before any return.
      firstReturns[at] = isInitial ? (calls[0] ?? 0) - 1 : Infinity;
      lastCalls[at] = -Infinity;
      ends[at] = -Infinity;
    },
    add(firstReturned, lastCalled) {
      const firstReturn = returns[firstReturned] as number;
      const lastCall = calls[lastCalled] as number;
      if (firstReturn < (lastCalls[at] ?? 0)) {
        ends[at] = Math.max(ends[at] ?? 0, firstReturn);
        return false;
      }
      firstReturns[at] = Math.min(firstReturns[at] ?? 0, firstReturn);
      if (lastCall <= (lastCalls[at] ?? 0)) return true;
      lastCalls[at] = lastCall;
      ends[at] = returns[lastCalled] as number;
      return true;
    },
    end: () => ends[at] ?? 0,
  };
}

/**
 * Checks that no two writes need the register at the same time: forward zones must not overlap, and
 * no backward zone may lie within one (see `unique-register.ts`). Returns the approximate end of
 * the first conflict, or null if there is none.
 */
export function findZoneConflict(zones: Zones): number | null {
  const { firstReturns, lastCalls, ends } = zones;
  const count = zones.count();
  const byReturn = sortIndexes(firstReturns.subarray(0, count));
  const isForward = (zone: number): boolean => (firstReturns[zone] ?? 0) < (lastCalls[zone] ?? 0);
  const forward = new Int32Array(count);
  // Unused places stay infinite, so the binary search never selects them.
  const starts = new Float64Array(count).fill(Infinity);
  for (let place = 0, found = 0; place < count; place++) {
    const zone = byReturn[place] ?? 0;
    if (!isForward(zone)) continue;
    const before = forward[Math.max(found - 1, 0)] ?? 0;
    const start = firstReturns[zone] ?? 0;
    if (found > 0 && start < (lastCalls[before] ?? 0)) return endOf(before, zone);
    starts[found] = start;
    forward[found++] = zone;
  }
  for (let zone = 0; zone < count; zone++) {
    if (isForward(zone)) continue;
    // The last forward zone that begins before the last moment at which the backward zone can
    // happen.
    const place = lowerBound(starts, lastCalls[zone] ?? 0) - 1;
    const around = forward[place];
    if (around !== undefined && (lastCalls[around] ?? 0) > (firstReturns[zone] ?? 0)) {
      return endOf(around, zone);
    }
  }
  return null;

  function endOf(one: number, other: number): number {
    return Math.max(ends[one] ?? 0, ends[other] ?? 0);
  }
}
