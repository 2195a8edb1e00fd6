import type { OpGenerator } from '../../core/generator.ts';
import { arrivals } from './combinators.ts';

/**
 * Limits a generator to 100 operations per second unless `--rate` is set, for workloads to which a
 * closed loop adds only cost, such as those whose reads return everything ever added.
 */
export function withDefaultRateLimit(inner: OpGenerator): OpGenerator {
  return arrivals({ opsPerSecond: 100, poisson: false, startNs: 0, inner });
}
