import { isImpairable } from '../../core/cluster/cluster.ts';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { FaultEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { messageOf } from '../../core/message-of.ts';
import { type Fault, steersElections } from '../../core/faults/nemesis.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type FaultLoopOptions, type NumberedFault, getNemesis } from './loop-options.ts';
import { type ChosenFault, healBeside, injectBeside } from './overlap.ts';
import { listFailedStarts, restartCrashedTargets, sustainFault } from './sustain.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';

/** A fault that is currently injected. */
export interface ActiveFault extends ChosenFault {
  readonly id: number;
}

/** When a fault was healed, and how many operations had succeeded by then. */
export interface HealedFault extends ChosenFault {
  readonly timeNs: number;
  readonly ok: number;
}

/** Injects and heals exactly the faults that it is given, and records each step. It chooses nothing. */
export class Injector {
  readonly #options: FaultLoopOptions;
  readonly #active = new Map<number, ActiveFault>();
  readonly #mutex = mutex();
  /** Faults that the cluster could not heal while other faults were active. */
  readonly #deferred: ActiveFault[] = [];
  /** The reasons why sustained faults could not be completed. */
  readonly #givenUp: string[] = [];
  #earlierBusyNs = 0;
  #busySinceNs: number | null = null;
  lastHealed: HealedFault | undefined;

  constructor(options: FaultLoopOptions) {
    this.#options = options;
  }

  listActive(): readonly ActiveFault[] {
    return [...this.#active.values()];
  }

  /** Returns the time spent injecting and healing so far. */
  measureBusyNs(): number {
    const currentNs =
      this.#busySinceNs === null ? 0 : this.#options.clock.nowNs() - this.#busySinceNs;
    return this.#earlierBusyNs + currentNs;
  }

  /** Runs `work` while no other fault changes, because a choice depends on the active faults. */
  runAlone<Result>(work: () => Promise<Result>): Promise<Result> {
    const finish = (): void => {
      this.#earlierBusyNs = this.measureBusyNs();
      this.#busySinceNs = null;
    };
    return this.#mutex(() => {
      this.#busySinceNs = this.#options.clock.nowNs();
      const done = work();
      done.then(finish, finish);
      return done;
    });
  }

  /**
   * Records a fault, and then injects it. Call it within `runAlone`. Resolves with null if that fails
   * or is not admitted. A caller that cannot afford a delay passes the result of `countAffectedMessages`.
   */
  async inject(fault: Fault, id: number, earlyCounts?: JsonObject): Promise<ActiveFault | null> {
    const { cluster, recorder, pace, interruption, admitAct } = this.#options;
    const act = { kind: fault.kind, faultId: id, nodes: fault.targets, text: fault.summary };
    if (admitAct?.(act) === false) return null;
    const injected = { id, fault, nemesis: getNemesis(fault.kind, this.#options) };
    const { data, alone = false } = fault;
    if (this.#needsLogSamples(injected)) await this.#options.logSampler?.take(id, 'begin');
    // The complete fault, so that a replay can inject the same one.
    this.#record(injected, 'begin', { data, alone });
    // An existing cluster outlives the run, so its faults are always on record first.
    if (earlyCounts === undefined || !worldTraits[cluster.world].startsNodes)
      await recorder.flush();
    const others = this.listActive();
    this.#active.set(id, injected);
    const counts = earlyCounts ?? (await this.countAffectedMessages());
    try {
      const seen = await injectBeside(injected, others, cluster, interruption);
      this.#record(injected, 'active', { seen, ...counts });
      pace?.recordChange(this.#active.size);
      return injected;
    } catch (error) {
      this.#record(injected, 'failed', { why: messageOf(error) });
      try {
        await healBeside(injected, others, cluster);
        this.#active.delete(id);
      } catch (cause) {
        if (!injected.nemesis.effects.needsQuorumToHeal) throw cause;
        this.#deferred.push(injected);
      }
      return null;
    }
  }

  /** Records why a planned fault was not injected. */
  recordMiss({ id, planned: { kind, variant } }: NumberedFault, why: string): void {
    this.#options.recorder.fault({
      fault: kind,
      faultId: id,
      phase: 'failed',
      value: { variant, why },
    });
  }

  /** Whether a fault keeps acting while it is active. */
  isSustained({ nemesis, fault }: ActiveFault): boolean {
    const { cluster } = this.#options;
    const { hasRealProcesses } = worldTraits[cluster.world];
    // The simulator sustains its other faults itself.
    return (
      nemesis.sustain !== undefined &&
      (hasRealProcesses ||
        nemesis.requires.changes === 'wall-clock' ||
        steersElections(nemesis, fault.variant, cluster))
    );
  }

  /** Keeps a fault active for a time, and resolves with what it did meanwhile. Never rejects. */
  async hold(injected: ActiveFault, durationMs: number): Promise<JsonObject> {
    if (!this.isSustained(injected)) {
      await this.#options.clock.sleep(durationMs, this.#options.signal);
      return {};
    }
    try {
      const tally = await sustainFault(injected, durationMs, this.#options);
      return tally === undefined ? {} : { tally };
    } catch (error) {
      // A node that fails to start in its new version, for example, must not pass as valid.
      this.#givenUp.push(`"${injected.fault.summary}" was given up: ${messageOf(error)}`);
      return {};
    }
  }

  /**
   * Heals a fault. If the cluster must agree to that, other faults go on meanwhile. Under continuous
   * faults it may never agree, which is allowed until `healDeferred`.
   */
  heal(injected: ActiveFault, meanwhile: JsonObject): Promise<void> {
    if (!injected.nemesis.effects.needsQuorumToHeal) {
      return this.runAlone(() => this.#heal(injected, meanwhile));
    }
    return this.#heal(injected, meanwhile).catch(() => void this.#deferred.push(injected));
  }

  /** Heals the deferred faults after all others. Resolves with the first problem, or null. */
  async healDeferred(): Promise<string | null> {
    for (const injected of this.#deferred) {
      try {
        await this.#heal(injected, {});
      } catch (error) {
        return `"${injected.fault.summary}" could not be healed, although no other fault was active: ${messageOf(error)}`;
      }
    }
    return this.#givenUp[0] ?? null;
  }

  /** Counts the messages that cuts and impairments have affected so far, if the network can. */
  async countAffectedMessages(): Promise<JsonObject> {
    const { network } = this.#options.cluster;
    const dropped = await network.dropped();
    if (!isImpairable(network) || network.countImpairments === undefined) return { dropped };
    return { dropped, flawed: { ...(await network.countImpairments()) } };
  }

  async #heal(injected: ActiveFault, meanwhile: JsonObject): Promise<void> {
    const { id, fault, nemesis } = injected;
    const { cluster, recorder, observer, pace, listExited } = this.#options;
    const { hasRealProcesses } = worldTraits[cluster.world];
    const mayExit = hasRealProcesses || cluster.nodes.some(isMonitored);
    const listOthers = (): ActiveFault[] => this.listActive().filter((other) => other.id !== id);
    const refusing = mayExit ? await listFailedStarts(cluster.nodes) : [];
    if (this.#needsLogSamples(injected)) await this.#options.logSampler?.take(id, 'heal');
    this.#record(injected, 'heal', {});
    pace?.recordChange(this.#active.size - 1);
    const healed = await healBeside(injected, listOthers(), cluster);
    if (nemesis.effects.mayCrashNodes && hasRealProcesses) {
      await restartCrashedTargets(fault, this.#options);
    }
    const exited = mayExit ? await listExited?.() : [];
    // This fault may be what kept a node from running. Another one may have to keep it down.
    for (const node of new Set([...refusing, ...(exited ?? [])])) {
      if (listOthers().some((other) => other.fault.targets.includes(node.id))) continue;
      await node.start().catch(() => undefined);
    }
    const summary = typeof healed.summary === 'string' ? healed.summary : fault.summary;
    const counts = await this.countAffectedMessages();
    this.#record(injected, 'end', { summary, seen: { ...healed, ...meanwhile }, ...counts });
    // Refresh the list of members: the next change of members heals to the list that was seen last.
    if (nemesis.effects.needsQuorumToHeal) await observer.look();
    this.#active.delete(id);
    this.lastHealed = { fault, nemesis, timeNs: recorder.nowNs(), ok: recorder.counts.ok };
  }

  #needsLogSamples({ nemesis: { effects } }: ActiveFault): boolean {
    if (this.#options.logSampler === undefined) return false;
    return effects.mayCrashNodes || effects.violatesAssumption !== undefined;
  }

  #record({ id, fault }: ActiveFault, phase: FaultEvent['phase'], details: JsonObject): void {
    const { kind, variant, targets, summary } = fault;
    const value = { variant, targets, summary, ...details };
    this.#options.recorder.fault({ fault: kind, faultId: id, phase, value });
  }
}
