/**
 * Returns the first index for which `isBefore` is false, or `length` if there is none. It must be
 * false for all later indexes too.
 */
export function findPartitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
