import type { NodeId } from '../../core/cluster/node-id.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { listFailoverRoles } from '../../core/system/roles.ts';
import { listLeaders } from '../observer.ts';
import { chooseFault, listAffectedNodes } from './fault-choice.ts';
import { forceFailover, pauseAfterFailoverMs } from './forced-failover.ts';
import type { ActiveFault, Injector } from './injector.ts';
import { type FaultLoopOptions, type NumberedFault, getNemesis } from './loop-options.ts';
import { findSoleWriter, noSoleWriter } from './sole-writer.ts';
import {
  isDue,
  isOver,
  isTooEarlyForOutage,
  isTooSoonAfterDiskFault,
  pollMs,
  waitForElections,
  waitForTraffic,
  waitUntil,
  waitUntilSettled,
} from './triggers.ts';

type Attempt = ActiveFault | 'no target' | 'no leader' | 'must wait' | 'failed';

/**
 * Runs the faults whose targets or times are left open. Each waits for its triggers, and then until
 * the chooser finds targets for it.
 */
export class OpenFaults {
  readonly #injector: Injector;
  readonly #options: FaultLoopOptions;
  /** How many faults of each kind have begun. */
  readonly #begun = new Map<string, number>();
  /** The faults for which the next serial one must wait. */
  readonly #earlier: Promise<boolean>[] = [];
  /** Set until the forced failover is over, and resolves then. */
  #failover: Promise<void> | undefined;
  /** The node that accepted writes when the forced failover ended. */
  #writer: NodeId | undefined;

  constructor(injector: Injector, options: FaultLoopOptions) {
    this.#injector = injector;
    this.#options = options;
  }

  /** Resolves with whether the fault was injected, once it is over. Call it in the order of the plan. */
  run(numbered: NumberedFault): Promise<boolean> {
    const { until, isSerial } = numbered.planned;
    const earlier = isSerial === true ? this.#earlier.splice(0) : [];
    const turn =
      earlier.length === 0
        ? undefined
        : settleAll(earlier).then(() => waitUntilSettled(this.#options));
    const start = (): Promise<boolean> => this.#injectAndHeal(numbered);
    const done =
      until === 'failover' ? this.#forceFailover(numbered, turn) : (turn?.then(start) ?? start());
    this.#earlier.push(done);
    return done;
  }

  async #injectAndHeal(numbered: NumberedFault): Promise<boolean> {
    if (!(await this.#waitForTriggers(numbered))) return false;
    const injected = await this.#injectWhenPossible(numbered);
    if (injected === null) return false;
    const { planned } = numbered;
    const holding = this.#injector.hold(injected, planned.durationMs);
    if (planned.isSerial === true && !this.#injector.isSustained(injected)) {
      await waitForTraffic(planned, injected.nemesis, this.#options);
    }
    await this.#injector.heal(injected, await holding);
    return true;
  }

  /** Resolves with false if the fault is no longer wanted. */
  async #waitForTriggers(numbered: NumberedFault): Promise<boolean> {
    const { planned } = numbered;
    const { clock, faults, signal } = this.#options;
    await waitUntil(planned.atMs, this.#options);
    if (this.#failover !== undefined && planned.isSerial !== true) {
      await this.#failover;
      // The postponed faults would all begin at once, so only the first of each kind is kept.
      if (faults.find(({ kind }) => kind === planned.kind) !== planned) return false;
      await clock.sleep(pauseAfterFailoverMs, signal);
    }
    if (isOver(signal)) return false;
    const { afterElections = 0 } = planned;
    if (await waitForElections(afterElections, this.#options)) return true;
    const why = `there were not ${afterElections} elections before the end of the run`;
    this.#injector.recordMiss(numbered, why);
    return false;
  }

  async #injectWhenPossible(numbered: NumberedFault): Promise<ActiveFault | null> {
    const { id, planned } = numbered;
    const { clock, signal } = this.#options;
    for (;;) {
      const attempt = await this.#injector.runAlone<Attempt>(() =>
        // A slow hook of another fault may have outlasted the run.
        !isOver(signal) && isDue(planned, this.#options)
          ? this.#attempt(this.#aimAtWriter(planned), id)
          : Promise.resolve('must wait'),
      );
      if (typeof attempt !== 'string') return attempt;
      if (attempt === 'failed') return null;
      // Other faults stand in its way. Wait until one of them ends.
      await clock.sleep(pollMs, signal);
      // Do not begin a fault after the end of the run, although its end also frees targets.
      if (!isOver(signal)) continue;
      const why = 'until the end of the run, it could hit no node without breaking the quorum';
      if (attempt === 'no target') this.#injector.recordMiss(numbered, why);
      if (attempt === 'no leader') this.#injector.recordMiss(numbered, noSoleWriter);
      return null;
    }
  }

  /** Chooses targets and injects the fault, in real time while one of them serves an update. */
  async #attempt(planned: PlannedFault, id: number): Promise<Attempt> {
    const options = this.#options;
    const injector = this.#injector;
    const nemesis = getNemesis(planned.kind, options);
    const updates = nemesis.selection.interruptsUpdates && options.updates;
    const begun = this.#begun.get(planned.kind) ?? 0;
    const isOfReplica = options.traits.roles?.some(
      ({ name, kind }) => name === planned.role && kind === 'replicas',
    );
    // Every second fault has no preference, so that followers and standbys are hit too.
    const preferred = begun % 2 === 0 || isOfReplica === true ? updates?.listWriters() : undefined;
    const leaders = planned.needsLeader === true ? await this.#findLeaders(planned) : undefined;
    const isUnaimed = typeof leaders === 'string';
    if (isUnaimed && !worldTraits[options.cluster.world].hasVirtualTime) return leaders;
    const observer = {
      ...options.observer,
      ...(leaders && !isUnaimed && { leaders: () => leaders }),
    };
    const context = { ...options, observer, preferred };
    const fault = chooseFault(planned, nemesis, injector.listActive(), context);
    if (fault === null) return 'no target';
    if (fault === 'must wait') return fault;
    const isTooEarly = [isTooEarlyForOutage, isTooSoonAfterDiskFault].some((applies) =>
      applies({ fault, nemesis }, planned, injector.lastHealed, options),
    );
    if (isTooEarly) return 'must wait';
    // An update may last only milliseconds, so nothing slow may come between it and the injection.
    const earlyCounts = updates && (await injector.countAffectedMessages());
    if (updates !== undefined) {
      const needsRival = nemesis.selection.interruptsUpdates === 'suspends';
      await updates.waitForUpdate(fault.targets, needsRival, options.signal);
      if (isOver(options.signal)) return 'must wait';
    }
    this.#begun.set(planned.kind, begun + 1);
    return (await injector.inject(fault, id, earlyCounts)) ?? 'failed';
  }

  /** Finds the leaders at which a fault can be aimed now: the reported ones, or else the node that alone accepts writes. */
  async #findLeaders(
    planned: PlannedFault,
  ): Promise<readonly NodeId[] | 'no leader' | 'must wait'> {
    const { cluster, observer, traits, findWriter } = this.#options;
    let leaders = observer.leaders();
    if (!observer.statusSamples.some((sample) => listLeaders(sample).length > 0)) {
      const quorums = listFailoverRoles({ nodes: cluster.nodes.length, roles: traits.roles });
      const nodes = quorums.flatMap((role) => role.nodes);
      const writer = findWriter ? await findWriter() : findSoleWriter(nodes, this.#options);
      if (writer === undefined) return 'no leader';
      leaders = [writer];
    }
    const role = traits.roles?.find(({ name }) => name === planned.role);
    // A scheduled fault takes the leader even if that is cut off, and a follower is never the leader.
    const isUnrestricted = planned.isScheduled === true || planned.variant === 'follower';
    const faulted = listAffectedNodes(isUnrestricted ? [] : this.#injector.listActive());
    const isFree = (node: NodeId): boolean =>
      !faulted.has(node) && role?.nodes.includes(node) !== false;
    return leaders.some(isFree) ? leaders : 'must wait';
  }

  async #forceFailover(numbered: NumberedFault, turn?: Promise<void>): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    this.#failover = promise;
    try {
      await turn;
      const { isInjected, writer } = await forceFailover(numbered, this.#options, {
        inject: (planned, id) => this.#injector.runAlone(() => this.#attempt(planned, id)),
        heal: (injected, seen) => this.#injector.heal(injected, seen),
      });
      this.#writer = writer;
      return isInjected;
    } finally {
      this.#failover = undefined;
      resolve(undefined);
    }
  }

  /** If the nodes name no leader, a fault for the leader targets the node that was seen to accept writes. */
  #aimAtWriter(planned: PlannedFault): PlannedFault {
    const { observer, traits } = this.#options;
    const isUnaimed = planned.variant === 'leader' && observer.leaders().length === 0;
    if (!isUnaimed || planned.needsLeader === true || this.#writer === undefined) return planned;
    const role = traits.roles?.find(({ name }) => name === planned.role);
    if (role?.nodes.includes(this.#writer) === false) return planned;
    return { ...planned, variant: 'one', nodes: [this.#writer] };
  }
}
