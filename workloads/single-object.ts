import { maxSmokeValue } from '../core/workload/smoke-test.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { withDefaultRateLimit } from './generators/combinators.ts';

/**
 * Adapts a workload to a client that ignores keys: all operations use one key, which is never
 * replaced, and no value repeats one of the baseline.
 */
export function onSingleObject(workload: Workload): Workload {
  const adapt = (options: WorkloadOptions): WorkloadOptions => ({
    ...options,
    keys: 1,
    opsPerKey: Infinity,
    firstValue: maxSmokeValue + 1,
  });
  const { finalGenerator } = workload;
  // Each read of a collection returns all that was ever added.
  const isGrowing = Array.isArray(workload.probe?.(0, 0).after);
  return {
    ...workload,
    generator(options) {
      const generator = workload.generator(adapt(options));
      return isGrowing ? withDefaultRateLimit(generator) : generator;
    },
    ...(finalGenerator && {
      finalGenerator: (options, history) => finalGenerator(adapt(options), history),
    }),
  };
}
