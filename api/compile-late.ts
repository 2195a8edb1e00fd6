import { setFlagsFromString } from 'node:v8';

/**
 * Raises the thresholds at which V8 optimizes a function. Most checks finish within 100 ms, and
 * with the default thresholds half of that goes into compiling code that is ready too late to be
 * used. The thresholds count calls and loop iterations (`node --v8-options`); long searches and
 * simulations reach them in milliseconds.
 * Applies to the whole process, including worker threads. Call it after the imports and before the
 * work: once a flag has changed, V8 rejects the code cache of Node.js's built-in modules and
 * recompiles them.
 */
export function delayJitOptimization(flags = lateFlags): void {
  // Another V8 version may not know these flags and would print a warning on every run.
  if (!process.versions.v8.startsWith('13.')) return;
  // The global `performance` would load this module later, without its code cache.
  process.getBuiltinModule('node:perf_hooks');
  for (const flag of flags) setFlagsFromString(flag);
}

/** V8's defaults are 400, 100, 3,000 and 500. */
const lateFlags: readonly string[] = [
  '--invocation-count-for-maglev=1500',
  '--invocation-count-for-maglev-osr=20000',
  '--invocation-count-for-turbofan=20000',
  '--invocation-count-for-osr=50000',
];

/** For a process that reads large files, in a few loops that call many small functions for each event. */
export const largeCheckFlags: readonly string[] = [
  '--invocation-count-for-maglev-osr=5000',
  '--invocation-count-for-turbofan=20000',
  '--invocation-count-for-osr=50000',
  '--max-inlined-bytecode-size=1500',
  '--max-inlined-bytecode-size-cumulative=5000',
  '--max-inlined-bytecode-size-absolute=10000',
  '--no-turbo-loop-peeling',
  '--no-maglev-loop-peeling',
];

/**
 * For a process that checks only small files, where the top-tier compiler costs more than it saves. A hard
 * search still reaches these counts. Its time is spread over hundreds of functions, so each gets baseline
 * code at once and is optimized cheaply, without inlining. Its heap is also too small to gain from collecting garbage early or on
 * several threads. Frequent minor collections would make V8 lower the limit that triggers a major one.
 */
export const smallCheckFlags: readonly string[] = [
  '--no-lazy-feedback-allocation',
  '--no-baseline-batch-compilation',
  '--no-maglev-inlining',
  '--no-maglev-loop-peeling',
  '--invocation-count-for-maglev=700',
  '--invocation-count-for-maglev-osr=20000',
  '--invocation-count-for-turbofan=300000',
  '--invocation-count-for-osr=1000000',
  '--no-incremental-marking',
  '--no-parallel-scavenge',
  '--no-allocation-site-pretenuring',
  '--semi-space-growth-factor=8',
];

/**
 * For a process whose threads simulate runs. Their time is spread over thousands of functions, which every thread
 * compiles for itself, so less inlining saves more than it costs. Nothing outlives a run, so allocating in the old generation
 * does not pay, and that generation is so small that V8 would collect it every few runs. The other
 * cores are busy with other runs, and cannot help to collect.
 */
export const simulationFlags: readonly string[] = [
  '--invocation-count-for-maglev=500',
  '--invocation-count-for-turbofan=40000',
  '--no-maglev-inlining',
  '--max-inlined-bytecode-size-cumulative=400',
  '--no-allocation-site-pretenuring',
  '--heap-growing-percent=200',
  '--no-parallel-scavenge',
];
