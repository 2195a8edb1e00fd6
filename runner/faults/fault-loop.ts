import { type Cluster, type Node, isImpairable } from '../../core/cluster.ts';
import type { Clock } from '../../core/clock.ts';
import { type Mutex, mutex } from '../../core/concurrent/mutex.ts';
import type { JsonObject } from '../../core/json.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Nemesis } from '../../core/nemesis.ts';
import type { NodeId } from '../../core/node-id.ts';
import { listFailoverRoles, listRoles } from '../../core/roles.ts';
import type { PlannedFault } from '../../core/run.ts';
import { worldTraits } from '../../core/world-traits.ts';
import {
  type FailoverContext,
  type Takeover,
  areWritersHidden,
  findWriters,
  waitForTakeover,
} from './failover.ts';
import { type ActiveFault, chooseFault } from './fault-choice.ts';
import { listFailedStarts, restartCrashedTargets, sustainFault } from './sustain.ts';
import { countElections, isSettled } from '../observer.ts';
import { observeStandbyRoles, sampleWithoutStandbys } from '../standbys.ts';
import { areLinksUsed } from './link-use.ts';
import type { Pace } from './pace.ts';
import type { UpdatesInFlight } from './updates-in-flight.ts';

/** Injects the planned faults at their times, and heals them. */
export interface FaultLoop {
  /**
   * Resolves when all planned faults are over, or the signal has stopped them. The result is null
   * if all are healed; otherwise it names a fault that the cluster itself had to heal and did not.
   * Rejects if a fault cannot be healed for another reason.
   */
  run(): Promise<string | null>;
  /** Returns descriptions of the active faults. */
  active(): readonly string[];
  /** Whether a planned kind of fault, or a serial fault, has not been injected yet but still can be. */
  isKindPending(): boolean;
  /** Returns the time spent injecting and healing so far, which the plan does not allow for. */
  delayNs(): number;
  /** Returns by how much slow recoveries have postponed the remaining faults. */
  postponedNs(): number;
}

export interface FaultLoopOptions extends FailoverContext {
  readonly faults: readonly PlannedFault[];
  readonly nemeses: ReadonlyMap<string, Nemesis>;
  readonly cluster: Cluster;
  /** Aborts if the user interrupts the run. `signal` also aborts at its regular end. */
  readonly interruption?: AbortSignal | undefined;
  /** The id of the plan's first fault in the history. Default: 0. */
  readonly firstId?: number;
  /** Lists the nodes that a supervisor would restart. They are started whenever a fault ends. */
  readonly listExited?: () => Promise<readonly Node[]>;
  /** Makes each fault wait until the system has served. Default: faults keep their times. */
  readonly pace?: Pace;
  /** Aims faults at updates. Default: only the plan decides their targets. */
  readonly updates?: UpdatesInFlight;
}

/** Creates the loop that injects and heals the planned faults. */
export function createFaultLoop(options: FaultLoopOptions): FaultLoop {
  const active = new Map<number, ActiveFault>();
  const { oneAtATime, heldNs } = timedMutex(options.clock);
  const waiting = new Set<PlannedFault>();
  const seen = new Set<string>();

  const run = async (): Promise<string | null> => {
    const loop: Loop = { options, active, oneAtATime, unhealed: [], givenUp: [], begun: new Map() };
    const start = async (planned: PlannedFault, id: number, after?: Promise<void>) => {
      waiting.add(planned);
      if (after !== undefined) await after.then(() => waitUntilSettled(options));
      const execute = planned.until === 'failover' ? forceFailover : injectAndHeal;
      if (await execute(planned, id, loop)) seen.add(planned.kind);
      waiting.delete(planned);
    };
    let lastSerial: Promise<void> | undefined;
    const executions = options.faults.map((planned, index) => {
      const id = (options.firstId ?? 0) + index;
      if (planned.isSerial !== true) return start(planned, id);
      return (lastSerial = start(planned, id, lastSerial));
    });
    // All other faults are healed before the first failure is reported.
    const broken = (await Promise.allSettled(executions)).find(
      (each) => each.status === 'rejected',
    );
    return broken === undefined ? healDeferred(loop) : explainDeadNodes(loop, broken.reason);
  };
  return {
    run,
    active: () => [...active.values()].map(({ fault }) => fault.summary),
    isKindPending: () =>
      [...waiting].some(({ kind, isSerial = false }) => isSerial || !seen.has(kind)),
    delayNs: heldNs,
    postponedNs: () => (waiting.size === 0 ? 0 : (options.pace?.delayNs() ?? 0)),
  };
}

function timedMutex(clock: Clock): { readonly oneAtATime: Mutex; readonly heldNs: () => number } {
  const inner = mutex();
  let totalNs = 0;
  let sinceNs: number | null = null;
  const heldNs = (): number => totalNs + (sinceNs === null ? 0 : clock.nowNs() - sinceNs);
  const release = (): void => {
    [totalNs, sinceNs] = [heldNs(), null];
  };
  const oneAtATime: Mutex = (work) =>
    inner(() => {
      sinceNs = clock.nowNs();
      const done = work();
      done.then(release, release);
      return done;
    });
  return { oneAtATime, heldNs };
}

interface Loop {
  readonly options: FaultLoopOptions;
  readonly active: Map<number, ActiveFault>;
  /** The choice of targets depends on the active faults, so only one changes at a time. */
  readonly oneAtATime: Mutex;
  /** Faults that the cluster could not heal while other faults were active. */
  readonly unhealed: ActiveFault[];
  /** The reasons why sustained faults could not be completed. */
  readonly givenUp: string[];
  /** How many faults of each kind have begun. */
  readonly begun: Map<string, number>;
  /** Set while a fault forces a failover; resolves when that is over. */
  failover?: Promise<void> | undefined;
  /** The node that accepted writes when the forced failover ended. */
  writer?: NodeId;
  /** When the last fault was healed, and how many operations had succeeded by then. */
  healed?: { readonly restarted: readonly NodeId[]; readonly timeNs: number; readonly ok: number };
}

/** How often a fault without a target retries. */
const retryMs = 100;

/** A node that takes longer has probably crashed, which must not hold up the other faults. */
const maxSettleNs = 5e9;

/** Waits until all nodes respond, so that the next fault does not hit one that is still starting. */
async function waitUntilSettled(options: FaultLoopOptions): Promise<void> {
  const { clock, signal } = options;
  const endNs = clock.nowNs() + maxSettleNs;
  do await clock.sleep(retryMs, signal);
  while (
    !isOver(signal) &&
    clock.nowNs() < endNs &&
    !isSettled(await sampleWithoutStandbys(options))
  );
}

/** Resolves with whether the fault was injected. */
async function injectAndHeal(planned: PlannedFault, id: number, loop: Loop): Promise<boolean> {
  const { clock, recorder, signal } = loop.options;
  await clock.sleep(Math.max(0, planned.atMs - recorder.nowNs() / 1e6), signal);
  if (loop.failover !== undefined) {
    await loop.failover;
    // The postponed faults would all begin at once, so only the first of each kind is kept.
    if (loop.options.faults.find(({ kind }) => kind === planned.kind) !== planned) return false;
    await clock.sleep(pauseAfterFailoverMs, signal);
  }
  if (isOver(signal) || !(await areElectionsOver(planned, id, loop))) return false;
  for (;;) {
    const injected = await loop.oneAtATime(() =>
      isDue(planned, loop.options)
        ? inject(aimAtWriter(planned, loop), id, loop)
        : Promise.resolve('must wait' as const),
    );
    if (injected === 'failed') return false;
    if (typeof injected !== 'string') {
      if (
        injected.nemesis.sustain !== undefined &&
        worldTraits[loop.options.cluster.world].hasRealProcesses
      ) {
        await sustainAndHeal(injected, planned.durationMs, loop);
        return true;
      }
      await holdFault(planned, injected.nemesis, loop.options);
      if (injected.nemesis.effects?.needsQuorumToHeal === true) await healOrDefer(injected, loop);
      else await loop.oneAtATime(() => heal(injected, loop));
      return true;
    }
    // Other faults stand in its way. Wait until one of them ends.
    await clock.sleep(retryMs, signal);
    // Do not begin a fault after the end of the run, although its end also frees targets.
    if (isOver(signal)) {
      // It was next in line, and nothing is wrong with it.
      if (injected === 'must wait') return false;
      const { kind, variant } = planned;
      const why = 'until the end of the run, it could hit no node without breaking the quorum';
      recorder.fault({ fault: kind, faultId: id, phase: 'failed', value: { variant, why } });
      return false;
    }
  }
}

function isDue({ atMs }: PlannedFault, { pace, recorder }: FaultLoopOptions): boolean {
  if (pace === undefined) return true;
  if (!pace.admitFault()) return false;
  return pace.delayNs() === 0 || recorder.nowNs() >= atMs * 1e6 + pace.delayNs();
}

const minImpairedOperations = 40;
const maxStretch = 4;

/**
 * Waits for a fault's duration. An impairment acts only on traffic, so at a low rate or on a busy
 * machine a serial one lasts longer, until enough operations have met it. A serial pause of a
 * replica lasts until another has updated the key that it was updating, so that its lock can expire.
 */
async function holdFault(
  { durationMs, isSerial, role }: PlannedFault,
  { requires, selection }: Nemesis,
  { clock, recorder, signal, updates, traits }: FaultLoopOptions,
): Promise<void> {
  if (isSerial !== true) return clock.sleep(durationMs, signal);
  const countCompleted = (): number =>
    recorder.counts.ok + recorder.counts.fail + recorder.counts.info;
  const wanted = countCompleted() + minImpairedOperations;
  const hasRivals = traits?.roles?.some(({ name, nodes }) => name === role && nodes.length > 1);
  const isTooShort = (): boolean =>
    selection?.interruptsUpdates === 'suspends'
      ? hasRivals === true && updates?.awaitsRival() === true
      : requires?.impairsLinks === true && countCompleted() < wanted;
  const endNs = clock.nowNs() + maxStretch * durationMs * 1e6;
  await clock.sleep(durationMs, signal);
  while (!isOver(signal) && isTooShort() && clock.nowNs() < endNs) {
    await clock.sleep(retryMs, signal);
  }
}

/** If the nodes name no leader, a fault for the leader targets the node that was seen to accept writes. */
function aimAtWriter(planned: PlannedFault, { writer, options }: Loop): PlannedFault {
  const isUnaimed = planned.variant === 'leader' && options.observer.leaders().length === 0;
  if (!isUnaimed || writer === undefined) return planned;
  const role = options.traits?.roles?.find(({ name }) => name === planned.role);
  if (role?.nodes.includes(writer) === false) return planned;
  return { ...planned, variant: 'one', nodes: [writer] };
}

/** Both sides serve clients for this long after a takeover, so that they can contradict each other. */
const holdAfterTakeoverMs = 4000;
/** If other nodes acknowledge writes sooner than this, they did not depend on the isolated one. */
const minOutageMs = 500;
const pauseAfterFailoverMs = 2000;

/**
 * Isolates or kills the node that accepts writes until another node takes over, or until the planned duration
 * is over. If that node had to be guessed and the others carried on, the next candidate follows.
 * If a takeover cannot be observed, every candidate gets an equal share of the time.
 * Resolves with whether a node was isolated.
 */
async function forceFailover(planned: PlannedFault, id: number, loop: Loop): Promise<boolean> {
  const { options } = loop;
  const { clock, cluster, observer, recorder, signal } = options;
  const { promise, resolve } = Promise.withResolvers<undefined>();
  loop.failover = promise;
  try {
    await clock.sleep(Math.max(0, planned.atMs - recorder.nowNs() / 1e6), signal);
    const nodes = cluster.nodes.map((node) => node.id);
    const quorums = listFailoverRoles({ nodes: nodes.length, roles: options.traits?.roles });
    const { candidates, isLeader } = await findWriters(
      quorums.flatMap((role) => role.nodes),
      options,
    );
    const forced = (await isCutFutile(options))
      ? { ...planned, kind: 'kill', variant: 'leader' }
      : planned;
    const endNs = recorder.nowNs() + planned.durationMs * 1e6;
    const remainingMs = (): number => Math.max(0, (endNs - recorder.nowNs()) / 1e6);
    for (const [turn, node] of candidates.entries()) {
      if (isOver(signal) || remainingMs() === 0) return turn > 0;
      const variant = forced.kind === 'partition' ? 'isolate-one' : 'one';
      const aimed = isLeader ? forced : { ...forced, variant, nodes: [node] };
      // Further isolations are not in the plan, and take the ids after its last.
      const faultId = turn === 0 ? id : options.faults.length + turn - 1;
      const before = observer.statusSamples.at(-1);
      const injected = await loop.oneAtATime(() => inject(aimed, faultId, loop));
      if (typeof injected === 'string') return turn > 0;
      if (!isLeader && areWritersHidden(options)) {
        await clock.sleep(remainingMs() / (candidates.length - turn), signal);
        await loop.oneAtATime(() => heal(injected, loop));
        continue;
      }
      const startNs = recorder.nowNs();
      const [target = node] = injected.fault.targets;
      let takeover: Takeover | null = null;
      try {
        takeover = await waitForTakeover({ node: target, isLeader, nodes, before }, endNs, options);
        await clock.sleep(Math.min(holdAfterTakeoverMs, remainingMs()), signal);
      } finally {
        const failover = takeover ?? { to: null, afterMs: (recorder.nowNs() - startNs) / 1e6 };
        await loop.oneAtATime(() => heal(injected, loop, { failover: { ...failover } }));
      }
      loop.writer = takeover?.to ?? target;
      if (takeover === null || takeover.afterMs >= minOutageMs) break;
      if (turn + 1 < candidates.length) await clock.sleep(pauseAfterFailoverMs, signal);
    }
    return true;
  } finally {
    loop.failover = undefined;
    resolve(undefined);
  }
}

/** A standby that shares only storage with its primary does not notice a partition. */
async function isCutFutile(options: FaultLoopOptions): Promise<boolean> {
  if (observeStandbyRoles(options).length === 0 || !options.nemeses.has('kill')) return false;
  return !(await areLinksUsed(options.cluster.network));
}

/**
 * An error during a sustained fault, such as a node that fails to start in its new version, must
 * not pass as valid.
 */
async function sustainAndHeal(
  injected: ActiveFault,
  durationMs: number,
  loop: Loop,
): Promise<void> {
  const meanwhile = await sustainFault(injected, durationMs, loop.options).catch(
    (error: unknown) => {
      loop.givenUp.push(`"${injected.fault.summary}" was given up: ${messageOf(error)}`);
      return undefined;
    },
  );
  await loop.oneAtATime(() => heal(injected, loop, meanwhile && { tally: meanwhile }));
}

/** Waits for the elections that must precede a fault. Resolves with false if the run ends first. */
async function areElectionsOver(
  { kind, variant, afterElections = 0 }: PlannedFault,
  id: number,
  { options: { clock, observer, recorder, signal } }: Loop,
): Promise<boolean> {
  while (countElections(observer.statusSamples) < afterElections) {
    if (isOver(signal)) {
      const why = `there were not ${afterElections} elections before the end of the run`;
      recorder.fault({ fault: kind, faultId: id, phase: 'failed', value: { variant, why } });
      return false;
    }
    await clock.sleep(retryMs, signal);
  }
  return true;
}

/**
 * Under continuous faults a cluster may never reach agreement. That is allowed, but it must once
 * they are over.
 */
async function healOrDefer(injected: ActiveFault, loop: Loop): Promise<void> {
  await heal(injected, loop).catch(() => loop.unhealed.push(injected));
}

/** If a node cannot restart on its own data, the system failed. Any other error is dtest's. */
async function explainDeadNodes({ options }: Loop, error: unknown): Promise<string> {
  const dead: string[] = [];
  for (const node of options.cluster.nodes) if (!(await node.isRunning())) dead.push(node.id);
  if (dead.length === 0) throw error;
  return `${dead.join(', ')} did not start again on its data: ${messageOf(error)}`;
}

/** Heals the deferred faults. No other fault is active now, so the cluster must be able to. */
async function healDeferred(loop: Loop): Promise<string | null> {
  for (const injected of loop.unhealed) {
    try {
      await heal(injected, loop);
    } catch (error) {
      return `"${injected.fault.summary}" could not be healed, although no other fault was active: ${messageOf(error)}`;
    }
  }
  return loop.givenUp[0] ?? null;
}

/** A function, because the signal may abort during an `await`. */
function isOver(signal: AbortSignal): boolean {
  return signal.aborted;
}

/** Records a fault, and then injects it. */
async function inject(
  planned: PlannedFault,
  id: number,
  loop: Loop,
): Promise<ActiveFault | 'no target' | 'must wait' | 'failed'> {
  const { cluster, nemeses, recorder, pace, signal } = loop.options;
  const nemesis = nemeses.get(planned.kind);
  if (nemesis === undefined) throw new Error(`expected a known fault, got ${planned.kind}`);
  const updates = nemesis.selection?.interruptsUpdates && loop.options.updates;
  const begun = loop.begun.get(planned.kind) ?? 0;
  // Every second fault has no preference, so that followers and standbys are hit too.
  const isOfReplica = loop.options.traits?.roles?.some(
    ({ name, kind }) => name === planned.role && kind === 'replicas',
  );
  const preferred = begun % 2 === 0 || isOfReplica === true ? updates?.listWriters() : undefined;
  const fault = chooseFault(planned, nemesis, [...loop.active.values()], {
    ...loop.options,
    preferred,
  });
  if (fault === null) return 'no target';
  if (fault === 'must wait' || isTooEarlyForOutage(fault, planned, loop)) return 'must wait';
  // An update may last only milliseconds, so nothing slow may come between it and the injection.
  const earlyCounts = updates && (await countAffectedMessages(cluster));
  if (updates !== undefined) {
    const needsRival = nemesis.selection?.interruptsUpdates === 'suspends';
    await updates.waitForUpdate(fault.targets, needsRival, signal);
    if (isOver(signal)) return 'must wait';
  }
  loop.begun.set(planned.kind, begun + 1);
  const common = { fault: planned.kind, faultId: id };
  const about = { variant: fault.variant, targets: fault.targets, summary: fault.summary };
  const { data, alone = false } = fault;
  // The complete fault, so that a replay can inject the same one.
  recorder.fault({ ...common, phase: 'begin', value: { ...about, data, alone } });
  // An existing cluster outlives the run, so its faults are always on record first.
  if (updates === undefined || cluster.world === 'there') await recorder.flush();
  const injected = { id, fault, nemesis };
  loop.active.set(id, injected);
  const counts = earlyCounts ?? (await countAffectedMessages(cluster));
  try {
    const seen = await nemesis.inject(fault, cluster, loop.options.interruption);
    recorder.fault({ ...common, phase: 'active', value: { ...about, seen, ...counts } });
    pace?.recordChange(loop.active.size);
    return injected;
  } catch (error) {
    const why = messageOf(error);
    recorder.fault({ ...common, phase: 'failed', value: { ...about, why } });
    try {
      await nemesis.heal(fault, cluster);
      loop.active.delete(id);
    } catch (cause) {
      if (nemesis.effects?.needsQuorumToHeal !== true) throw cause;
      loop.unhealed.push(injected);
    }
    return 'failed';
  }
}

async function heal(
  { id, fault, nemesis }: ActiveFault,
  loop: Loop,
  meanwhile?: JsonObject,
): Promise<void> {
  const { cluster, recorder } = loop.options;
  const common = { fault: fault.kind, faultId: id };
  const about = { variant: fault.variant, targets: fault.targets, summary: fault.summary };
  const { hasRealProcesses } = worldTraits[cluster.world];
  const refusing = hasRealProcesses ? await listFailedStarts(cluster.nodes) : [];
  recorder.fault({ ...common, phase: 'heal', value: about });
  loop.options.pace?.recordChange(loop.active.size - 1);
  const healed = await nemesis.heal(fault, cluster);
  const seen = { ...healed, ...meanwhile };
  const summary = typeof healed.summary === 'string' ? healed.summary : fault.summary;
  if (nemesis.effects?.mayCrashNodes === true && hasRealProcesses)
    await restartCrashedTargets(fault, loop.options);
  const exited = hasRealProcesses ? await loop.options.listExited?.() : [];
  // This fault may be what kept a node from running. Another one may have to keep it down.
  const others = [...loop.active.values()].filter((other) => other.id !== id);
  for (const node of new Set([...refusing, ...(exited ?? [])])) {
    if (others.some((other) => other.fault.targets.includes(node.id))) continue;
    await node.start().catch(() => undefined);
  }
  const counts = await countAffectedMessages(cluster);
  recorder.fault({ ...common, phase: 'end', value: { ...about, summary, seen, ...counts } });
  // Refresh the list of members: the next change of members heals to the list that was seen last.
  if (nemesis.effects?.needsQuorumToHeal === true) await loop.options.observer.look();
  loop.active.delete(id);
  const restarted = fault.kind === 'kill' ? fault.targets : [];
  loop.healed = { restarted, timeNs: recorder.nowNs(), ok: recorder.counts.ok };
}

const minOperationsBeforeOutage = 40;

/**
 * A kill of a server can lose nothing unless it has served clients since its restart. Among serial
 * faults, it also waits until its clients are back to their usual work after the previous one.
 */
function isTooEarlyForOutage(
  { kind, targets }: ActiveFault['fault'],
  { isSerial }: PlannedFault,
  { healed, options }: Loop,
): boolean {
  const { cluster, recorder, traits } = options;
  if (kind !== 'kill' || healed === undefined || !worldTraits[cluster.world].hasRealProcesses)
    return false;
  const isServer = listRoles({ nodes: cluster.nodes.length, roles: traits?.roles }).some(
    (role) =>
      role.kind === 'server' &&
      role.nodes.some(
        (node) => targets.includes(node) && (isSerial === true || healed.restarted.includes(node)),
      ),
  );
  return (
    isServer &&
    recorder.counts.ok - healed.ok < minOperationsBeforeOutage &&
    recorder.nowNs() - Math.max(healed.timeNs, options.pace?.servedNs ?? 0) < maxSettleNs
  );
}

/** Counts the messages that cuts and impairments have affected so far, if the network can. */
async function countAffectedMessages({ network }: Cluster): Promise<JsonObject> {
  const dropped = await network.dropped();
  if (!isImpairable(network) || network.countImpairments === undefined) return { dropped };
  return { dropped, flawed: { ...(await network.countImpairments()) } };
}
