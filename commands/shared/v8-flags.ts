// The V8 flags of dtest's own processes. Each group for speed must save 5 % of the CPU time of work that
// takes seconds, as `npm run bench:command` or a campaign measures it.
import { availableParallelism } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/**
 * Returns the flags of the subprocess that checks large histories. Reading allocates many short-lived
 * objects. A young generation of this size needs less memory than the default and fewer collections than a
 * smaller one, and is collected faster by one thread than by several. The old generation starts large enough
 * to spare a long history its first full collections.
 */
export function listCheckFlags(): readonly string[] {
  // On a small machine, V8's four helper threads would compete with the check.
  const helpers = Math.max(1, Math.min(4, availableParallelism() - 1));
  return [
    '--min-semi-space-size=16',
    '--max-semi-space-size=16',
    '--initial-old-space-size=64',
    '--no-parallel-scavenge',
    `--v8-pool-size=${helpers}`,
    ...listSmallHeapFlags(),
  ];
}

/** Above this limit, a few young generations of garbage are a small share of the heap. */
const maxSmallHeapBytes = 500e6;

/**
 * An incremental collection keeps what became garbage while it ran, and it runs longer on a busy machine.
 * That garbage can fill a small heap, and V8 then aborts a check that needs less than a third of it.
 */
function listSmallHeapFlags(): readonly string[] {
  // The subprocess inherits the limit of this process.
  const isSmall = getHeapStatistics().heap_size_limit < maxSmallHeapBytes;
  return isSmall ? ['--no-incremental-marking'] : [];
}

/** The V8 of Node.js 26. A later one may not know a flag, and would print a warning on every run. */
const maxV8Version = 14;

/**
 * Tunes V8 in this process and its threads for simulated runs. Nothing outlives a run, so
 * allocating in the old generation does not pay, and that generation is so small that V8 would collect it
 * every few runs. The other cores are busy with other runs, and cannot help to collect.
 */
export function tuneForSimulation(): void {
  if (Number.parseInt(process.versions.v8, 10) > maxV8Version) return;
  setFlagsFromString('--no-allocation-site-pretenuring');
  setFlagsFromString('--heap-growing-percent=200');
  setFlagsFromString('--no-parallel-scavenge');
  optimizeLater();
}

/** Tunes V8 for one run or a short check, in which helper threads would use more time than they save. */
export function tuneForShortWork(): void {
  if (Number.parseInt(process.versions.v8, 10) > maxV8Version) return;
  setFlagsFromString('--no-parallel-scavenge');
  // Most loops over a history of this size are over before TurboFan has compiled them.
  setFlagsFromString('--invocation-count-for-osr=20000');
  optimizeLater();
}

/**
 * A long history passes through the heap again and again. By default, its garbage could grow to three times the live
 * data. Its events die young, although those of a check did not, and helper threads only contend for so few survivors.
 */
export function tuneForLongHistory(): void {
  if (Number.parseInt(process.versions.v8, 10) > maxV8Version) return;
  setFlagsFromString('--heap-growing-percent=50');
  setFlagsFromString('--no-allocation-site-pretenuring');
  setFlagsFromString('--no-parallel-scavenge');
}

/** Leaves TurboFan to the hottest functions, in work that takes seconds and spreads over thousands of them. */
function optimizeLater(): void {
  if (Number.parseInt(process.versions.v8, 10) > maxV8Version) return;
  setFlagsFromString('--invocation-count-for-turbofan=60000');
}
