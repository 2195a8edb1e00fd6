import type { JsonObject } from '../../core/json.ts';
import type { FaultTrigger } from '../../core/faults/planned-fault.ts';
import { getRestartTimeoutMs, worldTraits } from '../../core/cluster/world-traits.ts';
import { hasRejoiningNode } from './fault-choice.ts';
import type { ActiveFault, Injector } from './injector.ts';
import { type FaultLoopOptions, type NumberedFault, getNemesis } from './loop-options.ts';
import { canOverlap, isExclusive } from './overlap.ts';
import { Placement } from './placement.ts';
import { isOver, pollMs, waitUntil, waitUntilSettled } from './triggers.ts';

/** The beginning or the end of a fault. */
export interface Step extends NumberedFault {
  readonly phase: 'begin' | 'heal';
  readonly atNs: number;
}

/** Lists the steps of faults in order. A fault that ends as another begins does not overlap it. */
export function listSteps(faults: readonly NumberedFault[]): Step[] {
  // The sort is stable, so of two steps at the same time, that of the earlier fault is first.
  return faults
    .toSorted((a, b) => a.planned.atMs - b.planned.atMs)
    .flatMap((each): Step[] => [
      { ...each, phase: 'begin', atNs: Math.round(1e6 * each.planned.atMs) },
      { ...each, phase: 'heal', atNs: Math.round(1e6 * getEndMs(each.planned)) },
    ])
    .sort((a, b) => a.atNs - b.atNs);
}

export function getEndMs({ atMs, durationMs }: FaultTrigger): number {
  return atMs + durationMs;
}

/** Simulated timers round up to whole nanoseconds, and must not fire one nanosecond late. */
const halfNsInMs = 0.5e-6;

interface HeldFault {
  readonly injected: ActiveFault;
  /** Resolves when the fault has lasted for its duration. */
  readonly holding: Promise<JsonObject>;
}

/**
 * Runs exact faults, one step after another. A slow step makes later ones late, but never changes
 * their order, their overlaps or their targets.
 */
export class FaultSequence {
  readonly #injector: Injector;
  readonly #options: FaultLoopOptions;
  readonly #placement: Placement;
  readonly #held = new Map<number, HeldFault>();
  /** The healing that waits for the cluster's agreement, by kind of fault. */
  readonly #agreements = new Map<string, Promise<void>>();
  /** By how much the latest fault began after its time. */
  #lateNs = 0;
  /** The planned times of the faults that have not begun, the next one last. */
  #upcomingNs: number[] = [];

  constructor(injector: Injector, options: FaultLoopOptions) {
    this.#injector = injector;
    this.#options = options;
    this.#placement = new Placement(options);
  }

  /** Returns by how much the schedule is behind now. That grows while a fault is overdue. */
  measureLagNs(): number {
    const nextNs = this.#upcomingNs.at(-1) ?? Infinity;
    return Math.max(this.#lateNs, this.#options.recorder.nowNs() - nextNs);
  }

  /** Calls `onStep` after each step, also if it was skipped. After an error, it only heals. */
  async run(faults: readonly NumberedFault[], onStep: (step: Step) => void): Promise<void> {
    const errors: unknown[] = [];
    const steps = listSteps(faults);
    this.#upcomingNs = steps
      .flatMap(({ phase, atNs }) => (phase === 'begin' ? atNs : []))
      .reverse();
    for (const step of steps) {
      try {
        if (step.phase === 'heal') await this.#heal(step);
        else if (errors.length === 0) await this.#begin(step);
      } catch (error) {
        errors.push(error);
      }
      onStep(step);
    }
    await Promise.all(this.#agreements.values());
    if (errors.length > 0) throw errors[0];
  }

  async #begin(step: Step): Promise<void> {
    const { id, planned } = step;
    const { recorder, signal } = this.#options;
    for (const [kind, agreement] of this.#agreements) {
      if (kind === planned.kind || planned.fault?.alone === true) await agreement;
    }
    if (planned.isSerial === true && this.#injector.lastHealed !== undefined) {
      await waitUntilSettled(this.#options);
    }
    await waitUntil(planned.atMs - halfNsInMs, this.#options);
    if (planned.nodes === undefined) await this.#waitForRejoin();
    if (isOver(signal)) return;
    const beginNs = recorder.nowNs();
    this.#upcomingNs.pop();
    this.#lateNs = Math.max(0, beginNs - step.atNs);
    const injected = await this.#injector.runAlone(() => this.#inject(step));
    if (injected === null) return;
    const holdMs = this.#computeHoldMs(planned, (recorder.nowNs() - beginNs) / 1e6);
    this.#held.set(id, { injected, holding: this.#injector.hold(injected, holdMs) });
  }

  /** A recorded fault ends at its recorded time, but a slow machine takes at most half of its duration. */
  #computeHoldMs({ durationMs, fault }: Step['planned'], injectionMs: number): number {
    if (fault === undefined) return durationMs;
    const minMs = worldTraits[this.#options.cluster.world].hasVirtualTime ? 0 : durationMs / 2;
    return Math.max(minMs, durationMs - injectionMs - halfNsInMs);
  }

  async #inject(step: Step): Promise<ActiveFault | null> {
    const active = this.#injector.listActive();
    const nemesis = getNemesis(step.planned.kind, this.#options);
    const fault = this.#placement.place(step.planned, active);
    const obstacle = fault && active.find((other) => !canOverlap({ fault, nemesis }, other));
    if (fault !== null && !obstacle) return this.#injector.inject(fault, step.id);
    const why = obstacle
      ? `dtest cannot combine it with "${obstacle.fault.summary}"; change their times or nodes`
      : 'it does not apply to these nodes';
    this.#injector.recordMiss(step, why);
    return null;
  }

  async #heal({ id, planned }: Step): Promise<void> {
    const held = this.#held.get(id);
    if (held === undefined) return;
    const healing = this.#injector.heal(held.injected, await held.holding);
    // The cluster may be able to agree only after a later step.
    const needsQuorum = held.injected.nemesis.effects.needsQuorumToHeal;
    if (!needsQuorum || isExclusive(held.injected)) await healing;
    else this.#agreements.set(planned.kind, healing);
  }

  /** The recorded run waited for such a node too, or the cluster would have lost its majority for good. */
  async #waitForRejoin(): Promise<void> {
    const { clock, cluster, signal, traits } = this.#options;
    if (traits.fullRestart) return;
    const endNs = clock.nowNs() + getRestartTimeoutMs(cluster.world, traits) * 1e6;
    while (hasRejoiningNode(this.#options, this.#injector.listActive())) {
      if (isOver(signal) || clock.nowNs() > endNs) return;
      await clock.sleep(pollMs, signal);
    }
  }
}
