import { randomInt } from 'node:crypto';
import type { Checker } from '../core/verdict/checker.ts';
import type { WorldName } from '../core/cluster/cluster.ts';
import type { Mode, Plan } from '../core/run/run.ts';
import { defaultElectionMs } from '../core/simulation/environment.ts';
import type { Settings } from '../core/options/settings.ts';
import { type System, getDefaultNodes } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';
import { progressBoundMs } from '../runner/verdict/liveness.ts';
import { parseThreshold } from '../runner/verdict/thresholds.ts';
import {
  randomBursts,
  randomEnvironment,
  randomGoroutines,
  steadyEnvironment,
} from '../worlds/simulator/environment.ts';
import { assertUpdatesHaveKeys } from '../runner/clients/unused-keys.ts';
import { findBug } from './bug.ts';
import { createChecker } from './checker-options.ts';
import { type FaultOptions, chooseFaults } from './choose-faults.ts';
import { parseDuration } from './options/durations.ts';
import { toClientName } from '../systems/custom/clients/client-call.ts';
import { UsageError } from '../core/failure.ts';
import { getNodeKind, worldTraits } from '../core/cluster/world-traits.ts';
import { assertLoadBalancerSupported } from '../worlds/load-balancer/compatibility.ts';
import { acceptsDialect, listMissingOperations } from './registry/workload-support.ts';
import { type Parts, listSupportedWorkloads } from './registry/parts.ts';
import { isAllFaults } from './nemesis-choice.ts';
import { type RunChoices, mayStopEarly, runOptions } from './options.ts';
import { defaultTimeMs, planQuietLoad } from './default-time.ts';
import { parseGeography } from './geography.ts';
import {
  type GivenSetting,
  getDistanceDefaults,
  parseSetting,
  resolveSettings,
} from './settings.ts';
import { type Load, getDefaultLoad } from './swarm-profiles.ts';
import { type Swarm, createSwarm } from './swarm.ts';
import {
  assertSettingsEffective,
  assertValidSettings,
  assertWorldSupported,
} from './worlds/compatibility.ts';
import { planPromises } from './promises.ts';
import { planAge } from './plan-age.ts';
import { planHandovers } from './plan-handovers.ts';
import { isSweepSeed, planSweep } from './plan-sweep.ts';
import { planDate, planProgram, planRaceDetection } from './program.ts';
import type { ProgramProfile } from './program-profile.ts';
import { listProfilesForProgram } from './program-swarm.ts';
import { planValueSizes } from './value-sizes.ts';
import { getProcedure } from '../runner/procedure.ts';

/** The run options after the system and workload have been resolved. */
export type Choices = Omit<RunChoices, 'system'> &
  FaultOptions &
  ProgramProfile & {
    /** The seeds from which coverage-guided selection derived this one, parent first. */
    readonly ancestors?: readonly number[];
    /** Set if `time` is a campaign's default. Unlike the user's own time, it does not ask for the whole run. */
    readonly hasDefaultTime?: true | undefined;
  };

/**
 * Creates the plan of a run from its options. Throws `UsageError` before anything starts if they
 * are invalid.
 */
export function createPlan({ workload, system }: Parts, world: WorldName, options: Choices): Plan {
  assertWorkloadSupported(workload, system, options.bug);
  assertWorldSupported(system, world);
  assertUpdatesHaveKeys(system, world, workload);
  const seed = options.seed ?? randomInt(2 ** 32);
  const mode = parseMode(options, world);
  const swarm = chooseSwarm({ ...options, seed }, { workload, system }, world);
  // In liveness mode the swarm does not vary timing: recovery would often take longer than the
  // faults last.
  const pace = mode === 'safety' ? swarm : null;
  const timeMs = chooseTime(options, pace);
  const nodes = options.nodes ?? chooseSize(system, swarm);
  const geography = parseGeography(options, world);
  const { settings, consistency } = planSettings(system, { ...options, nodes, geography }, pace);
  assertSettingsEffective(system, settings, world);
  const timeoutMs = chooseTimeout(options, system, pace);
  assertNodeCount(system, nodes, world);
  assertValidSettings(system, settings, nodes);
  const defaultIntervalMs =
    mode === 'safety'
      ? worldTraits[world].faultIntervalMs
      : 3 * progressBoundMs({ settings, timeoutMs });
  const nemesisIntervalMs = parseInterval(options) ?? pace?.intervalMs(timeMs) ?? defaultIntervalMs;
  const { faults, ...named } = chooseFaults(options, {
    parts: { workload, system },
    world,
    mode,
    settings,
    nodes,
    timeMs,
    seed,
    swarm,
    intervalMs: nemesisIntervalMs,
  });
  if (options.viaBalancer !== undefined) assertLoadBalancerSupported(system, world);
  for (const text of options.threshold ?? []) parseThreshold(text);
  const unchecked: Plan = {
    workload: workload.name,
    system: system.name,
    ...(system.file === undefined ? {} : { systemFile: system.file }),
    settings,
    ...planNodes(system, world),
    nodes,
    ...(system.traits.roles === undefined ? {} : { roles: system.traits.roles }),
    ...(geography && { geography }),
    ...planLoad(
      options,
      pace?.isWide ? pace.load : getDefaultLoad(planNodes(system, world)),
      system,
      system.driver.dialect === 'maelstrom' || workload.asksEveryNode === true ? nodes : 1,
    ),
    timeMs,
    ops: chooseOps(options, pace),
    opsPerKey: options.opsPerKey ?? pace?.opsPerKey ?? runOptions.opsPerKey.fallback,
    timeoutMs,
    ...(options.viaBalancer === undefined ? {} : { viaBalancer: options.viaBalancer }),
    ...named,
    nemesisIntervalMs: named.nemesisIntervalMs ?? nemesisIntervalMs,
    seed,
    faults,
    thresholds: options.threshold ?? [],
    failFast: options.failFast,
    ...(options.invariants === 'off' ? { invariants: 'off' } : {}),
    ...(worldTraits[world].hasVirtualTime
      ? planSimulation(system, { ...options, seed, nodes }, mode, faults)
      : {}),
  };
  const hasOwnTime = options.time !== undefined && options.hasDefaultTime !== true;
  const isFull = options.fullRun || hasOwnTime || options.ops !== undefined;
  const plan = {
    ...unchecked,
    ...planValueSizes({ workload, system }, { ...options, seed, texts: pace?.texts }),
    ...planHandovers(unchecked, workload),
    ...(!isFull && mayStopEarly(unchecked) && { stopsEarly: true }),
    ...planQuietLoad(unchecked),
    ...planPromises({ workload, system }, { ...options, consistency }, unchecked),
  };
  const { planner } = getProcedure(workload);
  if (planner !== undefined) return planner.finishPlan(plan, system, options);
  return planProgramStop(plan, createChecker(plan, workload), isFull);
}

/**
 * A simulated program is as slow as a real one, so it too stops soon after a violation. With `--fail-fast`, it
 * stops in the same way, which lets that flag repeat such a run although its command names a time.
 */
function planProgramStop(plan: Plan, checker: Checker, isFull: boolean): Plan {
  assertFailFastSupported(plan, checker);
  if (getNodeKind(plan) !== 'program' || !checker.isIrrevocable) return plan;
  const stopsEarly = plan.failFast === true || (!isFull && plan.thresholds.length === 0);
  return stopsEarly ? { ...plan, failFast: false, stopsEarly } : plan;
}

/** Returns the fields of a plan that determine what dtest can see of the nodes. */
export function planNodes(
  system: System,
  world: WorldName,
): Pick<Plan, 'world' | 'hasOpaqueNodes' | 'programSha256'> {
  return { world, ...planProgram(system, world) };
}

/** Large clusters are chosen only in the simulator, where nodes need no processes. */
function chooseSwarm(
  options: Choices & { readonly seed: number },
  { workload, system }: Parts,
  world: WorldName,
): Swarm | null {
  const { swarm = 'off', ancestors = [], seed } = options;
  if (swarm === 'off' || getProcedure(workload).planner !== undefined) return null;
  const planned = planNodes(system, world);
  const hasVisibleState = getNodeKind(planned) === 'protocol';
  const defaultNodes = Math.min(getDefaultNodes(system), hasVisibleState ? Infinity : 5);
  const hints = hasVisibleState ? system.simulation?.campaign : undefined;
  const isWide = swarm === 'wide';
  const mayFocus = isWide && hasVisibleState && options.mode !== 'liveness';
  // Custom code, and the faults and settings that a user names, may need other nodes.
  const maySingleNodeRun =
    system.file === undefined && isAllFaults(options.nemesis) && !options.set?.length;
  const focus = mayFocus ? { maySingleNodeRun } : undefined;
  return createSwarm(seed, {
    isWide,
    defaultNodes,
    ancestors,
    hints,
    workload: workload.name,
    focus,
    ownProfiles:
      getNodeKind(planned) === 'program'
        ? listProfilesForProgram(system, {
            nodes: options.nodes ?? getDefaultNodes(system),
            electionMs: options.electionMs ?? defaultElectionMs,
            nemesis: options.nemesis,
            hasCostlyStarts: options.hasCostlyStarts,
            hasNoDataFiles: options.hasNoDataFiles,
            isSweep: isSweepSeed(seed),
          })
        : undefined,
  });
}

/** Other systems are deployed as their file or their database says, with the timing that they need. */
function isTunable({ simulation, driver }: System): boolean {
  return simulation !== undefined || driver.dialect === 'maelstrom';
}

function chooseSize(system: System, swarm: Swarm | null): number {
  const isFree = isTunable(system) && !system.traits.statesNodes;
  return (isFree ? swarm?.nodes : undefined) ?? getDefaultNodes(system);
}

/** If a workload checks what each node shows, as Maelstrom's do, every node needs a client by default. */
function planLoad(
  options: Choices,
  { concurrency, rate, keys, readRatio }: Load,
  { traits }: System,
  minClients: number,
): Load {
  // With one key, an async node has no baseline and never gets another key.
  const minKeys = traits.mayIgnoreKeys ? 2 : 1;
  return {
    concurrency: options.concurrency ?? Math.max(concurrency, minClients),
    rate: options.rate ?? rate,
    keys: options.keys ?? Math.max(keys, minKeys),
    readRatio: options.readRatio ?? readRatio,
  };
}

function planSimulation(
  { launch, traits }: System,
  {
    seed,
    nodes,
    electionMs,
    measuredFailover,
    hasUnusedKeys,
    date,
  }: Choices & Pick<Plan, 'seed' | 'nodes'>,
  mode: Mode,
  faults: Plan['faults'],
): Pick<Plan, 'mode' | 'conditions' | 'electionMs' | 'measuredFailover' | 'hasUnusedKeys'> {
  const drawn = randomEnvironment(seed);
  const conditions = {
    ...drawn,
    ...((launch.isUserProgram || date !== undefined) && {
      clocks: { ...drawn.clocks, date: planDate(date) },
    }),
    ...(launch.isUserProgram && randomGoroutines(seed, electionMs ?? defaultElectionMs)),
    ...planRaceDetection(launch, { seed, electionMs: electionMs ?? defaultElectionMs }),
    ...(launch.isUserProgram && randomBursts(seed, electionMs ?? defaultElectionMs)),
    ...(launch.isUserProgram && planAge({ seed, faults, nodes, roles: traits.roles })),
    ...(launch.isUserProgram && planSweep({ seed, faults })),
  };
  return {
    mode,
    conditions: mode === 'liveness' ? steadyEnvironment(conditions) : conditions,
    ...(electionMs !== undefined && { electionMs }),
    ...(measuredFailover && { measuredFailover }),
    ...(hasUnusedKeys && { hasUnusedKeys }),
  };
}

/** In real time, a slow machine cannot be distinguished from a system that makes no progress. */
function parseMode({ mode, date }: Choices, world: WorldName): Mode {
  if (date !== undefined && !worldTraits[world].hasVirtualTime)
    throw new UsageError('--date sets only simulated clocks; leave it out, or use --world sim');
  if (mode !== 'liveness') return 'safety';
  if (worldTraits[world].hasVirtualTime) return mode;
  throw new UsageError(`--mode liveness needs the virtual time of --world sim, got ${world}`);
}

/** Throws if the system lacks an operation that the workload needs. */
function assertWorkloadSupported(
  workload: Workload,
  system: System,
  bug: string | undefined,
): void {
  if (!acceptsDialect(system, workload)) {
    const fitting = listSupportedWorkloads(system).map(({ name }) => name);
    throw new UsageError(
      `the workload "${workload.name}" is not supported by the system "${system.name}", ` +
        `which has ${fitting.join(', ')}${workload.dialect === 'maelstrom' ? `; it is for programs that speak Maelstrom's protocol: --system 'maelstrom:COMMAND'` : ''}`,
    );
  }
  const ofBug = bug === undefined ? [] : (findBug(system, bug).operations ?? []);
  const offered = [...system.driver.operations, ...ofBug];
  const missing = listMissingOperations(workload, offered);
  if (missing.length === 0) return;
  const { planner } = getProcedure(workload);
  if (planner !== undefined) throw new UsageError(planner.explainUnsupported(system));
  const fitting = listSupportedWorkloads(system).map(({ name }) => name);
  const format = (ops: readonly string[]): string => ops.map(toClientName).join(', ');
  const choice = fitting.length === 0 ? '' : `; its workloads are ${fitting.join(', ')}`;
  throw new UsageError(
    `the workload "${workload.name}" needs ${format(missing)}, which the system "${system.name}" does not support (it has ${format(system.driver.operations) || 'no `client`'})${choice}`,
  );
}

function assertFailFastSupported(plan: Plan, checker: Checker): void {
  if (plan.failFast !== true || checker.stream || checker.isIrrevocable) return;
  throw new UsageError(
    `the workload "${plan.workload}" needs the whole history; leave out --fail-fast`,
  );
}

/** Every pair of nodes has a link, and each link costs work in a process or container. */
const maxRealNodes = 49;

function assertNodeCount(
  { name, traits: { maxNodes } }: System,
  nodes: number,
  world: WorldName,
): void {
  if (worldTraits[world].hasRealProcesses && nodes > maxRealNodes) {
    throw new UsageError(
      `expected at most ${maxRealNodes} nodes in --world ${world}, got --nodes ${nodes}; --world sim can have more`,
    );
  }
  if (nodes <= maxNodes) return;
  throw new UsageError(`expected at most ${maxNodes} nodes of ${name}, got --nodes ${nodes}`);
}

const minIntervalMs = 100;

function parseInterval(options: Choices): number | undefined {
  const text = options.nemesisInterval;
  if (text === undefined) return undefined;
  const intervalMs = parseDuration(text, '--nemesis-interval');
  if (intervalMs >= minIntervalMs) return intervalMs;
  throw new UsageError(`expected --nemesis-interval of at least ${minIntervalMs}ms, got ${text}`);
}

function chooseOps({ ops, rate }: Choices, swarm: Swarm | null): number {
  return ops ?? (rate === undefined ? swarm?.ops : undefined) ?? runOptions.ops.fallback;
}

function chooseTime({ time }: Choices, swarm: Swarm | null): number {
  return time === undefined ? (swarm?.timeMs ?? defaultTimeMs) : parseDuration(time, '--time');
}

function chooseTimeout(
  { timeout, electionMs }: Choices,
  system: System,
  swarm: Swarm | null,
): number {
  const isScaled = swarm?.isWide === true && electionMs !== undefined;
  const drawnMs =
    timeout === undefined && (isTunable(system) || isScaled) ? swarm?.timeoutMs : undefined;
  return drawnMs ?? parseDuration(timeout ?? runOptions.timeout.fallback, '--timeout');
}

/** Lists the settings of `set` and of its shorthands. */
export function listGivenSettings(
  system: System,
  options: Pick<Choices, 'set' | 'bug' | 'reads' | 'forward' | 'transport'>,
): readonly GivenSetting[] {
  const given = (options.set ?? []).map(parseSetting);
  if (options.bug !== undefined) given.push(['bug', findBug(system, options.bug).name]);
  if (options.reads !== undefined) given.push(['reads', options.reads]);
  if (options.forward !== undefined) given.push(['forward', options.forward]);
  if (options.transport !== undefined) given.push(['transport', options.transport]);
  return given;
}

/** Returns the system's settings, and the isolation level to check with them. */
function planSettings(
  system: System,
  options: Choices & Pick<Plan, 'nodes' | 'geography'>,
  swarm: Swarm | null,
): { readonly settings: Settings } & Pick<Choices, 'consistency'> {
  const given = listGivenSettings(system, options);
  const unscaled = swarm?.settings(system.settings, Object.fromEntries(given), options.nodes);
  const drawn = { ...unscaled, ...getDistanceDefaults(system, options) };
  const { consistency } = options;
  const mode = consistency === undefined ? swarm?.weakerMode : undefined;
  if (mode === undefined || given.some(([name]) => name in mode.settings)) {
    return { settings: resolveSettings(system, given, drawn), consistency };
  }
  const settings = resolveSettings(system, given, { ...drawn, ...mode.settings });
  return { settings, consistency: mode.consistency };
}
