import { type Cluster, type Node, type Pausable, isPausable } from '../../core/cluster/cluster.ts';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { FaultTracker } from '../../core/faults/nemesis.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import {
  type UnhealedFaults,
  describeFaults,
  noFaults,
  saveFaultRecord,
} from './unhealed-faults.ts';
import { healFaults } from './heal.ts';
import { openClusters } from './open-clusters.ts';

type Change = (faults: UnhealedFaults) => Partial<UnhealedFaults>;

/** Runs an action, and records how it changes the set of unhealed faults. */
type Tracked = <Result>(change: Change, action: () => Promise<Result>) => Promise<Result>;

interface Tracking {
  /** Records the fault before it is injected, since a hook that fails may still have had an effect. */
  readonly inject: Tracked;
  /** Removes the fault from the record only after the hook has succeeded. */
  readonly heal: Tracked;
}

/**
 * Wraps an existing cluster so that disposing of it heals every fault that is still active, whichever code path
 * injected it. The active faults are also kept on disk, for `dtest clean` to heal if this process is killed.
 */
export function withHealing(
  cluster: Cluster,
  { runId, owner, nodes, system }: Pick<WorldOptions, 'runId' | 'owner' | 'nodes' | 'system'>,
  stateDir: string,
): Cluster & FaultTracker {
  const identity = { runId, owner, nodes, ...(system.file && { systemFile: system.file.path }) };
  const oneWriteAtATime = mutex();
  const inFlight = new Set<Promise<unknown>>();
  let faults = noFaults;
  let disposal: Promise<void> | undefined;

  const record = (change: Change): Promise<void> => {
    faults = { ...faults, ...change(faults) };
    return oneWriteAtATime(() => saveFaultRecord(stateDir, { ...identity, ...faults }));
  };
  const track = async <Result>(action: () => Promise<Result>): Promise<Result> => {
    if (disposal !== undefined) throw new Error('the cluster has already been healed and released');
    const pending = action();
    inFlight.add(pending);
    try {
      return await pending;
    } finally {
      inFlight.delete(pending);
    }
  };
  const tracking: Tracking = {
    inject: (change, action) => track(() => record(change).then(action)),
    heal: (change, action) =>
      track(async () => {
        const result = await action();
        await record(change);
        return result;
      }),
  };
  const healEverything = async (): Promise<void> => {
    // An injection that is still in flight would otherwise take effect after its heal.
    await Promise.allSettled(inFlight);
    const { remaining, errors } = await healFaults(faults, cluster, system);
    await record(() => remaining);
    if (errors.length === 0) return;
    const advice = system.file === undefined ? '' : ', or fix the hook and run dtest clean';
    throw new Error(
      `could not heal the cluster, which still has ${describeFaults(remaining)} (${errors.join('; ')}); heal it by hand${advice}`,
    );
  };

  const wrapped: Cluster & FaultTracker = {
    ...cluster,
    nodes: cluster.nodes.map((node) => trackNode(node, tracking)),
    network: {
      ...cluster.network,
      apply(state) {
        const links = state.cut.length > 0;
        const tracked = links ? tracking.inject : tracking.heal;
        return tracked(
          () => ({ links }),
          () => cluster.network.apply(state),
        );
      },
    },
    ...trackCustomFaults(tracking),
    [Symbol.asyncDispose]() {
      disposal ??= healEverything().finally(() => openClusters.delete(wrapped));
      return disposal;
    },
  };
  openClusters.add(wrapped);
  return wrapped;
}

function trackNode(node: Node, { inject, heal }: Tracking): Node | (Node & Pausable) {
  const add =
    (list: 'killed' | 'paused'): Change =>
    (faults) => ({ [list]: [...new Set([...faults[list], node.id])] });
  const remove =
    (list: 'killed' | 'paused'): Change =>
    (faults) => ({ [list]: faults[list].filter((id) => id !== node.id) });
  return {
    ...node,
    kill: () => inject(add('killed'), () => node.kill()),
    start: () => heal(remove('killed'), () => node.start()),
    ...(isPausable(node) && {
      pause: () => inject(add('paused'), () => node.pause()),
      resume: () => heal(remove('paused'), () => node.resume()),
    }),
  };
}

function trackCustomFaults({ inject, heal }: Tracking): FaultTracker {
  return {
    trackInjection: (fault, action) =>
      inject(({ custom = [] }) => ({ custom: [...custom, fault] }), action),
    trackHealing: (fault, action) =>
      heal(({ custom = [] }) => ({ custom: custom.filter((each) => each !== fault) }), action),
  };
}
