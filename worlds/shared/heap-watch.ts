import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** V8's limit includes a young generation of up to this size, in which nothing stays. */
const maxYoungBytes = 96 * 2 ** 20;
/** The share of the free heap that a run may fill. The check and the reports need the rest. */
const recordingShare = 0.3;
/** A heap that is nearly full at the start may hold only garbage, and must not end a short run. */
const minAllowedBytes = 8 * 2 ** 20;
/** If a collection leaves more than this share of the allowance in use, the next one would follow at once. */
const maxShareAfterCollection = 0.8;

/**
 * Returns a function that tells whether this thread's heap has grown so much since this call that a run must
 * stop recording. `reservedBytes` counts as used. Garbage does not, so the answer may cost a full collection.
 */
export function watchHeap(): (reservedBytes: number) => boolean {
  const { heap_size_limit: totalBytes } = getHeapStatistics();
  const limitBytes = Math.max(totalBytes - maxYoungBytes, totalBytes / 4);
  const startBytes = measureOldGeneration();
  const allowedBytes = Math.max(minAllowedBytes, recordingShare * (limitBytes - startBytes));
  return (reservedBytes) => {
    const measureShare = (): number =>
      (measureOldGeneration() - startBytes + reservedBytes) / allowedBytes;
    if (measureShare() < 1) return false;
    collectGarbage();
    return measureShare() > maxShareAfterCollection;
  };
}

function measureOldGeneration(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
}
