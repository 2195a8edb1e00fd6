// Starts a simulated program once before its runs, to learn what their plans depend on: the time of
// an election, the cost of a start, whether it has data files and unused keys, and
// which values it accepts.
//
// A seed must give the same run in `dtest run` and in a campaign, and whether or not the result was
// cached. The measurement therefore has a fixed plan, which depends on neither the seed nor the
// load.
import { findExitAtStart } from '../core/cluster/incarnation.ts';
import { join } from 'node:path';
import type { Cluster } from '../core/cluster/cluster.ts';
import { messageOf } from '../core/failure.ts';
import { discoverInSettings } from '../core/options/settings.ts';
import type { Plan } from '../core/run/run.ts';
import { maskSecrets } from '../core/secrets/mask.ts';
import { blameGaps, getSimulatorLimits } from '../core/simulation/simulator-limits.ts';
import { UnsupportedUse } from '../core/simulation/unsupported-use.ts';
import type { System } from '../core/system/system.ts';
import { findAcceptedSizes } from '../runner/clients/accepted-sizes.ts';
import { makeReady } from '../runner/execute.ts';
import {
  findCostlyStart,
  isRestartCostly,
  maxWaitMs,
  measureElections,
} from '../runner/measure-cluster.ts';
import { explainInterruption } from '../runner/phases/readiness.ts';
import type { FailedStart } from '../runner/phases/start-check.ts';
import { startCluster } from '../runner/phases/start-cluster.ts';
import { storesData } from '../runner/phases/stored-data.ts';
import type { RunListener, Test } from '../runner/test.ts';
import { defaultEnvironment } from '../worlds/simulator/environment.ts';
import { createSimulatedWorld } from '../worlds/simulator/world.ts';
import type { ProgressOptions } from './options/progress-options.ts';
import type { Parts } from './registry/parts.ts';
import { renewParts } from './registry/renew-parts.ts';
import { createTest } from './create-test.ts';
import { followSimulation } from './follow-simulation.ts';
import {
  getMeasurementDirectory,
  recallMeasurement,
  rememberMeasurement,
} from './measurement-cache.ts';
import type { Measurement } from './program-profile.ts';
import { defaultLoad } from './swarm-profiles.ts';
import { shouldMeasureSizes } from './value-sizes.ts';
import { getNodeKind } from '../core/cluster/world-traits.ts';
import { removeInside } from '../core/host/files.ts';
import { getProcedure } from '../runner/procedure.ts';

/**
 * The upper limit of the time scale. A slower failover is more likely a bug than a design, and
 * would give runs of many virtual minutes. Faults that are timed for the limit often end before
 * such a failover, so the user gets a warning.
 */
const maxElectionMs = 10_000;

export interface MeasureOptions extends ProgressOptions {
  /** Whether seeds choose their lengths and faults, which depend on the cost of a start and on data files. Default: false. */
  readonly isWideSwarm?: boolean;
  /** Whether the caller needs the functions of a Go program. Default: false. */
  readonly needsCode?: boolean;
}

/** A measurement whose time scale is bounded. */
export interface MeasuredProgram extends Measurement {
  /** Present if the failover was too slow to be the time scale. */
  readonly warning?: string;
  /** Why the cluster did not start, or did not pass its baseline. */
  readonly failedStart?: string;
}

/**
 * The result depends on the plan's program, workload, nodes and settings, but not on its seed. It has
 * no figures if the cluster does not start, which the run then records with its verdict.
 */
export async function measureProgram(
  draft: Plan,
  parts: Parts,
  options: MeasureOptions,
): Promise<MeasuredProgram> {
  if (getNodeKind(draft) !== 'program') return {};
  const { system } = parts;
  const { isWideSwarm = false, needsCode = false, onNote } = options;
  const isGo = system.launch.go !== undefined;
  if (!getProcedure(parts.workload).needs.client)
    return needsCode && isGo ? await measureCode(draft, parts, options) : {};
  const wanted = {
    elections: system.driver.reportsLeader === true && draft.nodes > 1,
    starts: isWideSwarm && !isGo,
    sizes: isWideSwarm && shouldMeasureSizes(parts),
  };
  if (draft.nodes > 1 && !wanted.elections)
    onNote?.(
      `${system.name} has no \`leader\` in its system file, so faults have default durations`,
    );
  if (!wanted.elections && !isWideSwarm && !(needsCode && isGo)) return {};

  const plan = createMeasuringPlan(draft);
  const recalled = await recallMeasurement(plan);
  const isEnough =
    (!wanted.starts || recalled?.hasCostlyStarts !== undefined) &&
    (!wanted.sizes || recalled?.acceptedSizes !== undefined);
  const found: MeasuredProgram =
    (isEnough ? recalled : undefined) ?? (await measure(plan, parts, wanted, options));
  if (found.failedStart !== undefined) return found;
  if (wanted.starts && found.hasCostlyStarts === true)
    onNote?.(`${system.name} is costly to start, so seeds have fewer restarts and longer runs`);
  if (isWideSwarm && found.hasNoDataFiles === true)
    onNote?.(
      `${system.name} wrote no data files, so seeds have disk faults only if --nemesis names them`,
    );
  return wanted.elections ? adoptTimeScale(found, system, onNote) : found;
}

/** A workload without a client has no use for the figures. If the start fails, its runs report that. */
async function measureCode(
  draft: Plan,
  parts: Parts,
  options: MeasureOptions,
): Promise<MeasuredProgram> {
  const plan = createMeasuringPlan(draft);
  const wanted = { elections: false, starts: false, sizes: false };
  const { code } =
    (await recallMeasurement(plan)) ??
    (await measure(plan, parts, wanted, { ...options, isWideSwarm: false }));
  return { code };
}

function adoptTimeScale(
  found: Measurement,
  { name }: System,
  onNote: ProgressOptions['onNote'],
): MeasuredProgram {
  const { electionMs } = found;
  if (electionMs === undefined) {
    onNote?.(
      `${name} did not replace an isolated leader within ${maxWaitMs / 1000} s, so faults have default durations`,
    );
    return found;
  }
  if (electionMs <= maxElectionMs) {
    onNote?.(`${name} replaces a leader in about ${electionMs} ms`);
    return found;
  }
  const warning = `${name} needs about ${electionMs / 1000} s to replace an isolated leader, which may be a bug. Faults are timed as for ${maxElectionMs / 1000} s, so many end before a failover; shorten its timeouts, or raise --nemesis-interval and --time`;
  onNote?.(`warning: ${warning}`);
  const measuredFailover = { outcome: 'slow', afterMs: electionMs } as const;
  return { ...found, electionMs: maxElectionMs, measuredFailover, warning };
}

/** Leaves out everything that a seed or a flag of the load may have chosen. */
function createMeasuringPlan(draft: Plan): Plan {
  const { workload, system, systemFile, programSha256, settings, nodes, roles } = draft;
  const { checkerOptions, checksMismatches = false } = draft;
  return {
    workload,
    system,
    ...(systemFile && { systemFile }),
    ...(programSha256 !== undefined && { programSha256 }),
    settings,
    world: 'sim',
    hasOpaqueNodes: true,
    nodes,
    ...(roles && { roles }),
    ...(checkerOptions && { checkerOptions }),
    checksMismatches,
    ...defaultLoad,
    opsPerKey: 200,
    timeoutMs: 10_000,
    timeMs: 0,
    ops: 0,
    nemesis: [],
    nemesisIntervalMs: 0,
    seed: 0,
    faults: [],
    thresholds: [],
    conditions: {
      ...defaultEnvironment,
      clocks: { ...draft.conditions?.clocks, ...defaultEnvironment.clocks },
    },
  };
}

type Wanted = Readonly<Record<'elections' | 'starts' | 'sizes', boolean>>;

/**
 * Resolves with `failedStart` if the cluster does not become ready. If a node exits in this undisturbed start,
 * a campaign would only repeat that in every seed, so it rejects for a wide swarm.
 */
async function measure(
  plan: Plan,
  parts: Parts,
  wanted: Wanted,
  { signal, onNote, onProgress, isWideSwarm }: MeasureOptions,
): Promise<MeasuredProgram> {
  const { name, settings } = parts.system;
  discoverInSettings(settings, plan.settings);
  const world = createSimulatedWorld();
  const request = { plan, parts: await renewParts(plan, parts), world, keep: false };
  const test = createTest(request, { runId: 'measured', workDir: '' });
  const directory = getMeasurementDirectory(plan);
  const logsPath = join(directory, 'nodes');
  onNote?.(`starting ${name} to measure it; logs in ${logsPath}`);
  using follower = followSimulation(directory);
  const { onNodes, realTimers } = follower;
  const listener = { signal, onNote, onProgress, onNodes, realTimers };
  try {
    const running = world.time.run(() => experiment(test, listener, wanted));
    const { files, ...profile } = await explainInterruption(running, listener);
    const measurement = { ...profile, code: world.getCodeCoverage() };
    await rememberMeasurement(plan, { measurement, files });
    await removeInside(directory, 'nodes').catch(() => undefined);
    return measurement;
  } catch (error) {
    await follower.writeLogs();
    if (error instanceof UnsupportedUse || signal?.aborted === true) throw error;
    if (isWideSwarm === true && findExitAtStart(error) !== undefined) {
      const where = `its logs are in ${logsPath}`;
      throw new Error(`expected ${name} to start without any fault; ${where}`, { cause: error });
    }
    const failedStart = maskSecrets(messageOf(error));
    for (const line of `${name} could not be measured: ${failedStart}`.split('\n')) onNote?.(line);
    return { failedStart };
  }
}

/** Starts the cluster as a run does, and makes the measurements in place of a workload. */
async function experiment(
  test: Test,
  listener: RunListener,
  wanted: Wanted,
): Promise<Measurement & { readonly files: readonly string[] }> {
  await using cleanup = new AsyncDisposableStack();
  const started = await startCluster(test, getProcedure(test.workload).needs, listener, cleanup);
  const ready = await makeReady(started, cleanup);
  const { cluster, earlyStop } = started;
  if ('notReady' in ready) throw new Error(describeFailedStart(ready, cluster));
  const costlyNode = wanted.starts ? findCostlyStart(cluster.nodes) : undefined;
  const elections = wanted.elections ? await measureElections(ready) : {};
  const hasNoDataFiles = !(await storesData(cluster));
  // It comes late, so that the results above are the same without it.
  const hasCostlyStarts = costlyNode !== undefined && (await isRestartCostly(ready, costlyNode));
  if (earlyStop.signal.aborted)
    throw new Error(earlyStop.explainLostControl() ?? 'it was interrupted');
  // Only a program with elections is measured by every command, which must all give one plan.
  const hasUnusedKeys = wanted.elections && ready.readsAbsentKeys && ready.firstKey === 0;
  // This may crash the program, so nothing else can follow it.
  const sizes = wanted.sizes ? await findAcceptedSizes(ready) : undefined;
  listener.signal?.throwIfAborted();
  return {
    ...elections,
    ...sizes,
    ...(hasUnusedKeys && { hasUnusedKeys }),
    ...(hasNoDataFiles && { hasNoDataFiles }),
    ...(wanted.starts && { hasCostlyStarts }),
    files: cluster.programs?.listRealFiles() ?? [],
  };
}

function describeFailedStart({ notReady, logEnds = [] }: FailedStart, cluster: Cluster): string {
  const { simulatorGaps = {} } = getSimulatorLimits(cluster.programs?.collectFacts());
  const gaps = [...new Set(Object.values(simulatorGaps).flat())].toReversed();
  return [notReady, ...(gaps.length === 0 ? [] : [blameGaps(gaps)]), ...logEnds].join('\n');
}
