// The one way in which a command gets a cluster. `run`, `bench`, `try` and `explore` do different
// things with it, but start it, choose its keys and watch it alike.
import type { Cluster } from '../core/cluster/cluster.ts';
import { nodeIds } from '../core/cluster/node-id.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import type { FaultNeeds } from '../core/faults/fault-needs.ts';
import { type Rng, rngOf } from '../core/math/rng.ts';
import type { Plan } from '../core/run/run.ts';
import { type KeyOptions, type KeyStart, findUnusedKeys } from './clients/unused-keys.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { withAdministration } from './faults/administrator.ts';
import type { Declarations } from './findings/observation.ts';
import { type FinalLogs, readLogs, saveLogsOnDispose } from './logs/read.ts';
import type { RunListener, Test } from './test.ts';

/** What decides which cluster a command gets. A `Test` is one. */
export interface SessionTest extends Pick<Test, 'system' | 'world' | 'clock' | 'cluster'> {
  readonly plan: Declarations['plan'] &
    Pick<Plan, 'nodes' | 'conditions' | 'cut' | 'electionMs' | 'geography' | 'upgrade'> &
    Partial<Pick<Plan, 'seed'>>;
}

/** What the world must prepare for the command. */
export type SessionNeeds = FaultNeeds & Pick<WorldOptions, 'directClients' | 'isIsolated'>;

export type SessionListener = Omit<RunListener, 'onProgress'> &
  Pick<WorldOptions, 'onControlLost' | 'onInvariantViolation'> & {
    readonly onProgress?: ((message: string) => void) | undefined;
  };

/** Started nodes. Disposing of the session passes their logs on, and stops them. */
export interface Session extends AsyncDisposable {
  readonly test: SessionTest;
  readonly cluster: Cluster;
  readonly logs: FinalLogs;
  /** Finds keys to which clients may write. `system` and `cluster` default to the session's. */
  findKeys(options: KeyRequest): Promise<KeyStart>;
  /** Begins to watch the nodes and the services. What they have logged so far belongs to their start. */
  watch(nowNs?: () => number): Promise<ClusterWatch>;
}

type Defaulted = 'system' | 'cluster';
type KeyRequest = Omit<KeyOptions, Defaulted | 'clock' | 'settings' | 'rng' | 'isSimulated'> &
  Partial<Pick<KeyOptions, Defaulted>>;

/** Starts the nodes of a test. They serve only after `prepareCluster`. */
export async function openSession(
  test: SessionTest,
  needs: SessionNeeds,
  listener: SessionListener,
): Promise<Session> {
  const { system, clock, plan, world } = test;
  await using undo = new AsyncDisposableStack();
  const started = undo.use(await startNodes(test, needs, listener));
  const cluster = withAdministration(started, system, clock);
  const logs = undo.use(saveLogsOnDispose(cluster, test, listener.onLog));
  undo.defer(async () => {
    for (const service of cluster.services ?? [])
      await listener.onServiceLog?.(service.name, await service.logs());
  });
  undo.defer(() => {
    const log = cluster.programs?.getClientLog() ?? '';
    if (log !== '') listener.onClientLog?.(log);
  });
  undo.defer(async () => system.driver.close?.());
  const cleanup = undo.move();
  const rng = createKeyRng(test, 'keys');
  const isSimulated = !worldTraits[world.name].hasRealProcesses;
  const { settings } = plan;
  return {
    test,
    cluster,
    logs,
    findKeys: (options) =>
      findUnusedKeys({ system, cluster, ...options, clock, settings, rng, isSimulated }),
    async watch(nowNs) {
      const startupLogs = await readLogs(cluster.nodes, test);
      const startNs = clock.nowNs();
      return new ClusterWatch(cluster, test, startupLogs, nowNs ?? (() => clock.nowNs() - startNs));
    },
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  };
}

/**
 * Creates the source of a session's keys. A database beside the nodes keeps the keys of earlier
 * runs, so they depend on the run's id. A simulated run must depend only on its seed.
 */
export function createKeyRng({ plan, world, cluster }: SessionTest, label: string): Rng {
  const { isDeterministic } = worldTraits[world.name];
  return rngOf(plan.seed ?? 0, isDeterministic ? label : `${label}/${cluster.runId}`);
}

function startNodes(
  { plan, system, world, cluster }: SessionTest,
  needs: SessionNeeds,
  listener: SessionListener,
): Promise<Cluster> {
  const { onProgress, onControlLost, onInvariantViolation } = listener;
  return world.start({
    ...cluster,
    ...needs,
    nodes: nodeIds(plan.nodes),
    system,
    settings: plan.settings,
    electionMs: plan.electionMs,
    maxActs: plan.cut?.maxActs,
    ...(plan.seed !== undefined && { seed: plan.seed }),
    ...(plan.conditions && { conditions: plan.conditions }),
    ...(plan.geography && { linkFaults: true, linkImpairments: true, hasDistances: true }),
    ...(plan.upgrade && { upgrade: plan.upgrade }),
    signal: listener.signal,
    onLog: listener.onLog,
    onServiceLog: listener.onServiceLog,
    onNodes: listener.onNodes,
    onWarning: (message) => listener.onNote?.(`warning: ${message}`),
    ...(onProgress && { onProgress }),
    ...(onControlLost && { onControlLost }),
    ...(onInvariantViolation && { onInvariantViolation }),
  });
}
