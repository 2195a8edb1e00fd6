// The conditions for which a fault waits before it begins or ends. None of them changes the cluster.

import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { FaultTrigger } from '../../core/faults/planned-fault.ts';
import { listRoles } from '../../core/system/roles.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { countElections, isSettled } from '../observer.ts';
import { sampleWithoutStandbys } from '../standbys.ts';
import type { HealedFault } from './injector.ts';
import type { FaultLoopOptions } from './loop-options.ts';
import type { ChosenFault } from './overlap.ts';

/** How often a condition is checked. */
export const pollMs = 100;

/** A function, because the signal may abort during an `await`. */
export function isOver(signal: AbortSignal): boolean {
  return signal.aborted;
}

/** Waits for a time of the run's clock. */
export function waitUntil(
  atMs: number,
  { clock, recorder, signal }: FaultLoopOptions,
): Promise<void> {
  return clock.sleep(Math.max(0, atMs - recorder.nowNs() / 1e6), signal);
}

/** Waits for as long as the cluster, before any fault, does not serve. */
export async function waitOutStandstill({
  clock,
  signal,
  isAtStandstill,
}: FaultLoopOptions): Promise<void> {
  while (!isOver(signal) && isAtStandstill?.() === true) await clock.sleep(pollMs, signal);
}

/** Waits for a number of elections since the run began. Resolves with false if it ends first. */
export async function waitForElections(
  count: number,
  { clock, observer, signal }: FaultLoopOptions,
): Promise<boolean> {
  while (countElections(observer.statusSamples) < count) {
    if (isOver(signal)) return false;
    await clock.sleep(pollMs, signal);
  }
  return true;
}

/** A node that takes longer has probably crashed, which must not hold up the other faults. */
const maxSettleNs = 5e9;

/** Waits until all nodes respond, so that the next fault does not hit one that is still starting. */
export async function waitUntilSettled(options: FaultLoopOptions): Promise<void> {
  const { clock, signal } = options;
  const endNs = clock.nowNs() + maxSettleNs;
  do await clock.sleep(pollMs, signal);
  while (
    !isOver(signal) &&
    clock.nowNs() < endNs &&
    !isSettled(await sampleWithoutStandbys(options))
  );
}

/** Whether the system has served since the last fault, and slow recoveries postpone this one no further. */
export function isDue(
  { atMs }: FaultTrigger,
  { pace, recorder, isAtStandstill }: FaultLoopOptions,
): boolean {
  if (isAtStandstill?.() === true) return false;
  if (pace === undefined) return true;
  if (!pace.admitFault()) return false;
  return pace.delayNs() === 0 || recorder.nowNs() >= atMs * 1e6 + pace.delayNs();
}

/**
 * An impairment of links lasts until this many operations have completed under it. If it meets too
 * little traffic, as on a busy machine, a broken system passes.
 */
const minImpairedOperations = 40;
/**
 * A fault lasts at most this many times as long as planned, because a system may serve nothing
 * under it.
 */
const maxStretch = 4;

/**
 * Waits for the end of a serial fault. An impairment acts only on traffic, so at a low rate or on a busy
 * machine it lasts longer than planned, until enough operations have met it. A pause of a
 * replica lasts until another has updated the key that it was updating, so that its lock can expire.
 */
export async function waitForTraffic(
  { durationMs, role }: PlannedFault,
  { requires, selection }: CompleteNemesis,
  { clock, recorder, signal, updates, traits }: FaultLoopOptions,
): Promise<void> {
  const countCompleted = (): number =>
    recorder.counts.ok + recorder.counts.fail + recorder.counts.info;
  const wanted = countCompleted() + minImpairedOperations;
  const hasRivals = traits.roles?.some(({ name, nodes }) => name === role && nodes.length > 1);
  const isTooShort = (): boolean =>
    selection.interruptsUpdates === 'suspends'
      ? hasRivals === true && updates?.awaitsRival() === true
      : requires.impairsLinks && countCompleted() < wanted;
  const endNs = clock.nowNs() + maxStretch * durationMs * 1e6;
  await clock.sleep(durationMs, signal);
  while (!isOver(signal) && isTooShort() && clock.nowNs() < endNs) {
    await clock.sleep(pollMs, signal);
  }
}

/**
 * The successful operations that must lie between a healing and the kill of a server. A replica
 * that is still catching up after a pause would escape the outage, and would then hide that another
 * replica is stuck after it.
 */
const minOperationsBeforeOutage = 40;

/**
 * A kill of a server can lose nothing unless it has served clients since its restart. Among serial
 * faults, it also waits until its clients are back to their usual work after the previous one.
 */
export function isTooEarlyForOutage(
  chosen: ChosenFault,
  { isSerial, isScheduled }: PlannedFault,
  healed: HealedFault | undefined,
  { cluster, recorder, traits, pace }: FaultLoopOptions,
): boolean {
  const { hasRealProcesses } = worldTraits[cluster.world];
  if (healed === undefined || isScheduled === true || !hasRealProcesses) return false;
  const servers = listRoles({ nodes: cluster.nodes.length, roles: traits.roles }).flatMap((role) =>
    role.kind === 'server' ? role.nodes : [],
  );
  const isServer = listStoppedNodes(chosen).some(
    (node) =>
      servers.includes(node) && (isSerial === true || listStoppedNodes(healed).includes(node)),
  );
  return (
    isServer &&
    recorder.counts.ok - healed.ok < minOperationsBeforeOutage &&
    recorder.nowNs() - Math.max(healed.timeNs, pace?.servedNs ?? 0) < maxSettleNs
  );
}

/** Enough for a few writes. The limit is for a program that has stopped serving. */
const afterDiskFault = { minOperations: 20, maxNs: 0.5e9 };

/**
 * The mistakes of a simulated program after a failed call show in what it acknowledges next, such as
 * records behind half a record. A random fault that has waited for that node would leave no time for them.
 */
export function isTooSoonAfterDiskFault(
  { fault }: ChosenFault,
  { isScheduled }: PlannedFault,
  healed: HealedFault | undefined,
  { nodeKind, recorder }: FaultLoopOptions,
): boolean {
  if (nodeKind !== 'program' || isScheduled === true || healed?.fault.kind !== 'disk') return false;
  return (
    fault.targets.some((node) => healed.fault.targets.includes(node)) &&
    recorder.counts.ok - healed.ok < afterDiskFault.minOperations &&
    recorder.nowNs() - healed.timeNs < afterDiskFault.maxNs
  );
}

function listStoppedNodes({ fault, nemesis }: ChosenFault): readonly string[] {
  return nemesis.effects.holdsProcess === 'down' ? fault.targets : [];
}
