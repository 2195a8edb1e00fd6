import { hash } from 'node:crypto';
import type { WorldName } from '../core/cluster/cluster.ts';
import { isWorldName, worldTraits } from '../core/cluster/world-traits.ts';
import {
  type BuiltProgram,
  buildOrdinaryProgram,
  createOrdinaryBuild,
} from '../core/host/go-build.ts';
import { UsageError } from '../core/failure.ts';
import type { JsonObject } from '../core/json.ts';
import type { Plan } from '../core/run/run.ts';
import {
  type GoPackage,
  type Launch,
  type System,
  listNodePackages,
} from '../core/system/system.ts';
import {
  buildForSimulator,
  buildWithDetector,
  createDetectorBuild,
  createSimulatorBuild,
  needsDetectorBuild,
} from '../worlds/simulator/go/build.ts';
import { readRaceFlag } from '../worlds/simulator/go/race-detector.ts';
import { buildGuest } from '../worlds/simulator/native/build.ts';
import { type Build, buildInBackground } from '../core/host/go-command.ts';
import { hasHost } from '../core/host/host-exchange.ts';
import { plural } from '../reports/format.ts';
import { rngOf } from '../core/math/rng.ts';
import { type SimulatedEnvironment } from '../core/simulation/environment.ts';
import { drawMaxStallMs } from '../worlds/simulator/environment.ts';
import { assertWorldSupported } from './worlds/compatibility.ts';

/** Builds the Go programs of a system if the world runs them, and returns what a plan says about them. */
export function planProgram(
  { launch }: System,
  world: WorldName,
): Pick<Plan, 'hasOpaqueNodes' | 'programSha256'> {
  const packages = listNodePackages(launch);
  if (worldTraits[world].hasVirtualTime && launch.isUserProgram) {
    if (packages.length === 0) buildGuest();
    const built = listSimulatedPackages(launch).map(buildForSimulator);
    return { hasOpaqueNodes: true, ...(built.length > 0 && { programSha256: identify(built) }) };
  }
  if (packages.length === 0 || !usesHostBuild(launch, world)) return {};
  return { programSha256: identify(packages.map(buildOrdinaryProgram)) };
}

function usesHostBuild({ image }: Launch, world: WorldName): boolean {
  const { runsCommands, isOnThisMachine } = worldTraits[world];
  return runsCommands || (isOnThisMachine && image.kind === 'host');
}

export function listSimulatedPackages(launch: Launch): GoPackage[] {
  return listNodePackages(launch).concat(launch.goClient ?? []);
}

function identify(programs: readonly BuiltProgram[]): string {
  const hashes = programs.map(({ sha256 }) => sha256).join('');
  return programs.length === 1 ? hashes : hash('sha256', hashes);
}

const seedsPerDetector = 4;
const stallingLocksOfDetector = 0.4;

/**
 * Gives Go's race detector to one of every four consecutive seeds, so that a short campaign has it too. Go
 * orders a read of a socket after all earlier writes, and the detector therefore sees a race only between
 * requests that overlap. So the goroutines of these seeds also stall at many locks.
 */
export function planRaceDetection(
  launch: Launch,
  { seed, electionMs }: { readonly seed: number; readonly electionMs: number },
): Pick<SimulatedEnvironment, 'detectsRaces' | 'goroutines'> {
  const group = Math.floor(seed / seedsPerDetector);
  const isDrawn = seed % seedsPerDetector === rngOf(group, 'races').int(0, seedsPerDetector - 1);
  const sources = listNodePackages(launch).filter((each) => buildForSimulator(each).hasOverlay);
  const isWanted = (source: GoPackage): boolean =>
    (isDrawn || buildForSimulator(source).races.seeds === 'all') &&
    buildWithDetector(source).races.seeds !== 'none';
  if (sources.length === 0 || !sources.every(isWanted)) return {};
  const maxStallMs = drawMaxStallMs(rngOf(seed, 'race stalls'), electionMs);
  const goroutines = { stallingLocks: stallingLocksOfDetector, maxStallMs };
  return { detectsRaces: true, ...(isDrawn && { goroutines }) };
}

/**
 * Says why a run has looked for no data races. Only a simulated Go program does so by default, so any other run
 * says it only for a bug file. dtest cannot tell whether a real process that it has not built has a detector.
 */
export function explainMissedRaces(
  { world, watchesRaces }: Plan,
  { launch }: System,
  { missedRaces, hasRaceDetector }: JsonObject,
): string | undefined {
  if (typeof missedRaces === 'string') return missedRaces;
  if (watchesRaces !== true || hasRaceDetector === true) return undefined;
  const sources = listNodePackages(launch);
  if (worldTraits[world].hasVirtualTime)
    return sources.length === 0 ? 'no program was built with a race detector' : undefined;
  const isPlain = sources.length > 0 && sources.every((each) => readRaceFlag(each) !== 'all');
  return isPlain ? 'real nodes have the race detector only with GOFLAGS=-race' : undefined;
}

const progressIntervalMs = 10_000;

/** Builds the Go programs of a system ahead of its plan, which could not show the progress. */
export async function buildWithProgress(
  system: System,
  world: string,
  onNote: ((line: string) => void) | undefined,
  signal?: AbortSignal,
): Promise<void> {
  if (!isWorldName(world)) return;
  const { launch } = system;
  if (worldTraits[world].hasVirtualTime) {
    assertWorldSupported(system, world);
    // The container of a Mac gets the programs already built.
    if (!hasHost())
      await buildEach(listSimulatedPackages(launch), createSimulatorBuild, onNote, signal);
  } else if (usesHostBuild(launch, world)) {
    await buildEach(listNodePackages(launch), createOrdinaryBuild, onNote, signal);
  }
}

/** Follows `buildWithProgress` if a simulated run may need the race detector. */
export async function buildDetectorWithProgress(
  { launch }: System,
  onNote: ((line: string) => void) | undefined,
  signal?: AbortSignal,
): Promise<void> {
  const sources = listNodePackages(launch).filter((each) =>
    needsDetectorBuild(buildForSimulator(each)),
  );
  const note = (line: string): void => onNote?.(`race detector: ${line}`);
  await buildEach(sources, createDetectorBuild, note, signal);
}

/** Builds packages one after the other, and reports the progress of each. */
export async function buildEach(
  sources: readonly GoPackage[],
  createBuild: (source: GoPackage) => Build<unknown>,
  onNote: ((line: string) => void) | undefined,
  signal?: AbortSignal,
): Promise<void> {
  for (const source of sources) {
    const heading = `building ${source.path} with go`;
    const packages: string[] = [];
    const startMs = performance.now();
    onNote?.(heading);
    using _timer = setInterval(() => {
      const seconds = Math.round((performance.now() - startMs) / 1000);
      const latest = packages.length === 0 ? '' : `, the latest ${String(packages.at(-1))}`;
      onNote?.(`${heading}: ${plural(packages.length, 'package')} in ${seconds} s${latest}`);
    }, progressIntervalMs);
    await buildInBackground(createBuild(source), (name) => packages.push(name), signal);
  }
}

const dayMs = 24 * 3600 * 1000;

/** Returns the day on which simulated programs start. By default it is the next one, on which a certificate of today is valid. */
export function planDate(given: string | undefined, nowMs = Date.now()): string {
  const format = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
  if (given === undefined) return format(nowMs + dayMs);
  const ms = /^2[01]\d\d-\d\d-\d\d(?:T\d\d:\d\dZ)?$/.test(given) ? Date.parse(given) : NaN;
  if (!Number.isNaN(ms) && given.startsWith(format(ms))) return given;
  throw new UsageError(
    `expected --date to be like 2027-03-01 or 2027-03-01T14:30Z, from 2000 to 2199, got ${JSON.stringify(given)}`,
  );
}
