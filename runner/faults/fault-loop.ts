import type { Cluster } from '../../core/cluster/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { blocksPeers } from '../../core/faults/fault-evidence.ts';
import { isExact } from '../../core/faults/planned-fault.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import { Injector } from './injector.ts';
import type { FaultLoopOptions, NumberedFault } from './loop-options.ts';
import { OpenFaults } from './open-faults.ts';
import { type Step, FaultSequence } from './fault-sequence.ts';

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
  /** Whether a fault is cutting links between nodes. */
  isPartitioned(): boolean;
  /** Whether a planned kind of fault, a serial fault or a scheduled one has not been injected yet but still can be. */
  isKindPending(): boolean;
  /** Returns the time spent injecting and healing so far, which the plan does not allow for. */
  delayNs(): number;
  /** Returns by how much slow recoveries and slow steps have postponed the remaining faults. */
  postponedNs(): number;
  /** Returns by how much the exact faults are behind their times. */
  readonly lagNs: () => number;
  /** Resolves when no exact fault is left to begin. */
  readonly exactFaultsBegun: Promise<void>;
}

/** Creates the loop in which a plan's exact faults and its open ones share one injector. */
export function createFaultLoop(options: FaultLoopOptions): FaultLoop {
  const { faults, firstId = 0, pace } = options;
  const injector = new Injector(options);
  const sequence = new FaultSequence(injector, options);
  const openFaults = new OpenFaults(injector, options);
  const all = faults.map((planned, index) => ({ id: firstId + index, planned }));
  const exact = all.filter(({ planned }) => isExact(planned));
  const open = all.filter(({ planned }) => !isExact(planned));

  const unfinished = new Map<number, PlannedFault>(all.map(({ id, planned }) => [id, planned]));
  const finishedKinds = new Set<string>();
  const finish = ({ id, planned }: NumberedFault, isInjected: boolean): void => {
    unfinished.delete(id);
    if (isInjected) finishedKinds.add(planned.kind);
  };
  const isPending = ([id, { kind, isSerial, isScheduled }]: [number, PlannedFault]): boolean =>
    isSerial === true ||
    !finishedKinds.has(kind) ||
    (isScheduled === true && !injector.listActive().some((active) => active.id === id));

  const begun = Promise.withResolvers<undefined>();
  let leftToBegin = exact.length;
  if (leftToBegin === 0) begun.resolve(undefined);
  const onStep = (step: Step): void => {
    if (step.phase === 'heal') finish(step, true);
    else if (--leftToBegin === 0) begun.resolve(undefined);
  };

  return {
    async run() {
      // All other faults are healed before the first failure is reported.
      const outcomes = await Promise.allSettled([
        sequence.run(exact, onStep),
        ...open.map(async (each) => finish(each, await openFaults.run(each))),
      ]);
      const broken = outcomes.find((each) => each.status === 'rejected');
      if (broken === undefined) return injector.healDeferred();
      return explainDeadNodes(options.cluster, broken.reason);
    },
    active: () => injector.listActive().map(({ fault }) => fault.summary),
    isPartitioned: () =>
      injector
        .listActive()
        .some(({ id }) => blocksPeers(options.nemeses, faults[id - firstId]?.kind ?? '')),
    isKindPending: () => unfinished.entries().some(isPending),
    delayNs: () => injector.measureBusyNs(),
    postponedNs: () => (unfinished.size === 0 ? 0 : (pace?.delayNs() ?? sequence.measureLagNs())),
    lagNs: () => sequence.measureLagNs(),
    exactFaultsBegun: begun.promise,
  };
}

/** If a node cannot restart on its own data, the system failed. Any other error is dtest's. */
async function explainDeadNodes({ nodes }: Cluster, error: unknown): Promise<string> {
  const dead: string[] = [];
  for (const node of nodes) if (!(await node.isRunning())) dead.push(node.id);
  if (dead.length === 0) throw error;
  return `${dead.join(', ')} did not start again on its data: ${messageOf(error)}`;
}
