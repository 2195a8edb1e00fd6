import { rngOf } from '../../../core/rng.ts';
import type { GoPackage } from '../../../core/system.ts';
import type { WorldOptions } from '../../../core/world.ts';
import type { Guests } from '../linux/guest.ts';
import { buildForSimulator } from './build.ts';
import type { CoverageCollector } from './coverage.ts';
import { createGoGuest } from './guest.ts';
import { chooseLockSites } from './lock-sites.ts';

/** Builds the Go programs of a system. Only the nodes stall at locks, and count for the coverage. */
export function createGoGuests(
  go: GoPackage,
  { system: { launch }, seed = 0, conditions }: WorldOptions,
  coverage: CoverageCollector,
): Guests {
  return {
    facts: { go: buildForSimulator(go).version },
    client: launch.goClient && createGoGuest(buildForSimulator(launch.goClient).path),
    getGuest(id) {
      const { path, root, sha256 } = buildForSimulator(launch.goByNode?.get(id) ?? go);
      return createGoGuest(path, {
        lockSites: chooseLockSites(conditions?.goroutines, root, rngOf(seed, 'locks')),
        onLockOrder: (places) => coverage.lockOrders.add(places),
        onCoverage: coverage.watch(sha256),
      });
    },
  };
}
