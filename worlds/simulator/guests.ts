// Chooses the guest of each program of a system. Go has its own, unless it needs cgo.
import { rngOf } from '../../core/math/rng.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { UsageError } from '../../core/failure.ts';
import { type GoPackage, listNodePackages } from '../../core/system/system.ts';
import { buildForSimulator, buildWithDetector } from './go/build.ts';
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
    const source = traits.roles === undefined ? go : goByNode?.get(id);
    const built = source && buildForSimulator(source);
    if (source === undefined || built?.hasOverlay !== true)
      return createNativeGuest({ executable: built?.path, programFiles, limits, stalls });
    lockSites ??= chooseLockSites(conditions?.goroutines, built.root, rngOf(seed, 'locks'));
    const detectsRaces = conditions?.detectsRaces === true;
    return createGoGuest(detectsRaces ? requireDetector(source) : built.path, {
      detectsRaces,
      sources: { source, root: built.root },
      lockSites,
      onLockOrder: (places) => coverage.lockOrders.add(places),
      onCoverage: coverage.watch(built.sha256),
    });
  };
  if (go === undefined) inputs.add(nativeInputs);
  const reason = conditions?.detectsRaces
    ? undefined
    : explainMissedRaces(listNodePackages(launch));
  const missedRaces = reason !== undefined && { missedRaces: reason };
  return {
    facts: { ...(go && { go: buildForSimulator(go).version }), ...missedRaces },
    collectFacts: () => ({ ...programFiles.toFacts(), ...inputs.toFacts(), ...limits.toFacts() }),
    createClientGuest,
    getGuest: (id) => inputs.watch(createNode(id)),
  };
}

/** A saved plan may ask for the detector where it is no longer available. */
function requireDetector(source: GoPackage): string {
  const { races } = buildWithDetector(source);
  if (races.seeds !== 'none' && races.program !== undefined) return races.program.path;
  throw new UsageError(
    `expected the race detector, with which this run was planned, but ${races.seeds === 'none' ? races.reason : 'it was not built'}`,
  );
}

/** Says why a run whose plan has no race detector looks for no races, unless its programs bring their own. */
function explainMissedRaces(sources: readonly GoPackage[]): string | undefined {
  const programs = sources.map(buildForSimulator);
  const [reason] = programs.flatMap(({ races }) => (races.seeds === 'none' ? races.reason : []));
  if (reason !== undefined || !programs.some(({ hasOverlay }) => hasOverlay)) return reason;
  return 'about one seed in four has the race detector; GOFLAGS=-race selects every seed';
}
