// Chooses the guest of each program of a system. Go has its own, unless it needs cgo.
import { rngOf } from '../../core/math/rng.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { buildForSimulator } from './go/build.ts';
import type { CoverageCollector } from './go/coverage.ts';
import { createGoGuest } from './go/guest.ts';
import { type LockSites, chooseLockSites } from './go/lock-sites.ts';
import type { Guests } from './linux/guest.ts';
import { Limits } from './native/limits.ts';
import { LaunchInputs, directoryInput } from './linux/launch-inputs.ts';
import { createNativeGuest, inheritEnvironment } from './native/guest.ts';
import { ProgramFiles } from './native/program-files.ts';

/** Only the nodes stall, and count for the coverage. */
export function createGuests(
  { system: { launch, traits }, seed = 0, conditions, onControlLost }: WorldOptions,
  coverage: CoverageCollector,
): Guests {
  const { go, goByNode, goClient } = launch;
  const programFiles = new ProgramFiles(launch.cwd);
  const inputs = new LaunchInputs();
  const limits = new Limits(onControlLost);
  const stalls = conditions?.goroutines && {
    ...conditions.goroutines,
    sites: rngOf(seed, 'locks'),
  };
  // Only a native program sees these.
  const nativeInputs = { ...inheritEnvironment(), [directoryInput]: programFiles.cwd };
  const createClientGuest: Guests['createClientGuest'] = (kind) => {
    const built = kind === 'built' ? goClient && buildForSimulator(goClient) : undefined;
    if (built?.hasOverlay === true) return createGoGuest(built.path);
    inputs.addNew(nativeInputs);
    return inputs.watchClient(createNativeGuest({ executable: built?.path, programFiles, limits }));
  };
  let lockSites: LockSites | undefined;
  const createNode: Guests['getGuest'] = (id) => {
    const source = traits?.roles === undefined ? go : goByNode?.get(id);
    const built = source && buildForSimulator(source);
    if (source === undefined || built?.hasOverlay !== true)
      return createNativeGuest({ executable: built?.path, programFiles, limits, stalls });
    lockSites ??= chooseLockSites(conditions?.goroutines, built.root, rngOf(seed, 'locks'));
    return createGoGuest(built.path, {
      sources: { source, root: built.root },
      lockSites,
      onLockOrder: (places) => coverage.lockOrders.add(places),
      onCoverage: coverage.watch(built.sha256),
    });
  };
  if (go === undefined) inputs.add(nativeInputs);
  return {
    facts: go === undefined ? {} : { go: buildForSimulator(go).version },
    collectFacts: () => ({ ...programFiles.toFacts(), ...inputs.toFacts(), ...limits.toFacts() }),
    createClientGuest,
    getGuest: (id) => inputs.watch(createNode(id)),
  };
}
