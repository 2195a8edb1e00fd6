import { findPartitionPoint } from '../../core/collections/binary-search.ts';

/** The points of a scatter chart before downsampling. */
export interface PointCloud {
  readonly length: number;
  /** Returns the grid cell of a point, from 0 to `cells` - 1. */
  cellOf(at: number): number;
  readonly cells: number;
  /** The group of cells that a cell belongs to, from 0 to `groups` - 1. */
  groupOf(cell: number): number;
  readonly groups: number;
  /** Of the points of a group, the one with the greatest weight is always kept. */
  weightOf(at: number): number;
  /** Returns whether a cell should keep more points than the others. */
  isBusy(cell: number): boolean;
}

/**
 * Downsamples points deterministically while preserving the look of the chart. Each grid cell keeps
 * up to the same number of evenly spaced points, so outliers and the heaviest point of each group
 * survive and only dense areas are thinned. Busy cells keep up to twice as many; more would suggest
 * a higher rate.
 *
 * Returns sorted indexes, at most `limit` of them if `limit` is at least `cells`.
 */
export function downsample(cloud: PointCloud, limit: number): Uint32Array {
  if (cloud.length <= limit) return Uint32Array.from({ length: cloud.length }, (_, at) => at);
  const counts = new Uint32Array(cloud.cells);
  const heaviest = new Int32Array(cloud.groups).fill(-1);
  for (let at = 0; at < cloud.length; at++) {
    const cell = cloud.cellOf(at);
    counts[cell] = (counts[cell] ?? 0) + 1;
    const group = cloud.groupOf(cell);
    const best = heaviest[group] ?? -1;
    if (best < 0 || cloud.weightOf(at) > cloud.weightOf(best)) heaviest[group] = at;
  }
  const quotas = chooseQuotas(counts, cloud, limit);
  return pick(cloud, { counts, heaviest, quotas });
}

function chooseQuotas(counts: Uint32Array, cloud: PointCloud, limit: number): Uint32Array {
  const total = (calm: number, busy: number): number =>
    counts.reduce((sum, count, cell) => sum + Math.min(count, cloud.isBusy(cell) ? busy : calm), 0);
  const factor = total(1, 2) <= limit ? 2 : 1;
  const fits = (quota: number): boolean => total(quota, quota * factor) <= limit;
  const largest = findPartitionPoint(cloud.length + 1, fits) - 1;
  const calm = Math.max(1, largest);
  return counts.map((_, cell) => (cloud.isBusy(cell) ? calm * factor : calm));
}

interface CellQuotas {
  readonly counts: Uint32Array;
  readonly heaviest: Int32Array;
  readonly quotas: Uint32Array;
}

/**
 * Picks evenly spaced points in each cell, reserving a slot for the heaviest point of the group.
 */
function pick(cloud: PointCloud, { counts, heaviest, quotas }: CellQuotas): Uint32Array {
  const seen = new Uint32Array(counts.length);
  const chosen: number[] = [];
  for (let at = 0; at < cloud.length; at++) {
    const cell = cloud.cellOf(at);
    const champion = heaviest[cloud.groupOf(cell)] ?? -1;
    const reserved = champion >= 0 && cloud.cellOf(champion) === cell ? 1 : 0;
    const slots = (quotas[cell] ?? 0) - reserved;
    const others = (counts[cell] ?? 0) - reserved;
    if (at === champion) {
      chosen.push(at);
      continue;
    }
    const index = seen[cell] ?? 0;
    seen[cell] = index + 1;
    if (others <= slots || spread(index + 1, slots, others) > spread(index, slots, others)) {
      chosen.push(at);
    }
  }
  return Uint32Array.from(chosen);
}

/** Returns how many of `slots` fall within the first `position` of `count` points. */
function spread(position: number, slots: number, count: number): number {
  return Math.floor((position * slots) / count);
}
