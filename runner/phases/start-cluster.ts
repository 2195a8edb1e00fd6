import type { Cluster } from '../../core/cluster/cluster.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { collectFaultNeeds, isStreamFault } from '../../core/faults/fault-needs.ts';
import { assertFaultsSupported } from '../faults/check-faults.ts';
import { withAdministration } from '../faults/administrator.ts';
import { createEarlyStop } from '../early-stop.ts';
import { type FinalLogs, saveLogsOnDispose } from '../logs/read.ts';
import { createProgressMeter } from '../progress.ts';
import { explainInterruption } from './readiness.ts';
import type { ClusterContext } from '../run-context.ts';
import type { RunListener, Test } from '../test.ts';

/** A cluster whose nodes have been started, but may not be ready. */
export interface StartedCluster extends ClusterContext {
  readonly logs: FinalLogs;
}

/** Starts the nodes. Disposing of `cleanup` saves their logs and stops them. */
export async function startCluster(
  test: Test,
  listener: RunListener,
  cleanup: AsyncDisposableStack,
): Promise<StartedCluster> {
  const { system, clock } = test;
  const earlyStop = createEarlyStop(test, listener);
  const meter = cleanup.use(createProgressMeter(test, listener));
  meter.enter('starting');
  const starting = startNodes(test, { meter, earlyStop, listener });
  const started = cleanup.use(await explainInterruption(starting, listener));
  const cluster = withAdministration(started, system, clock);
  const logs = cleanup.use(saveLogsOnDispose(cluster, test, listener.onLog));
  cleanup.defer(async () => {
    for (const service of cluster.services ?? [])
      await listener.onServiceLog?.(service.name, await service.logs());
  });
  assertFaultsSupported(test, cluster);
  cleanup.defer(async () => system.driver.close?.());
  return { test, cluster, listener, meter, earlyStop, logs };
}

function startNodes(
  { plan, system, world, cluster, nemeses }: Test,
  { meter, earlyStop, listener }: Pick<ClusterContext, 'meter' | 'earlyStop' | 'listener'>,
): Promise<Cluster> {
  // A world refuses to start if it cannot meet a need, which an optional fault must not cause.
  const needed = plan.faults.filter(({ isOptional }) => isOptional !== true);
  const planned = needed.map(({ kind }) => nemeses.get(kind));
  // Statement proxies work on every machine, but end with the run.
  const hasOptionalProxies =
    !cluster.keep && collectFaultNeeds(plan.faults.map(({ kind }) => nemeses.get(kind))).statements;
  return world.start({
    ...cluster,
    nodes: nodeIds(plan.nodes),
    system,
    settings: plan.settings,
    seed: plan.seed,
    electionMs: plan.electionMs,
    ...(plan.conditions === undefined ? {} : { conditions: plan.conditions }),
    ...collectFaultNeeds(planned),
    ...(plan.geography && { linkFaults: true, linkImpairments: true, hasDistances: true }),
    ...(hasOptionalProxies && { statements: true }),
    needsStreams: plan.faults.some(({ kind, variant }) =>
      isStreamFault(nemeses.get(kind), variant),
    ),
    ...(plan.upgrade && { upgrade: plan.upgrade }),
    onProgress: (message) => meter.say(message),
    signal: listener.signal,
    onLog: listener.onLog,
    onServiceLog: listener.onServiceLog,
    onNodes: listener.onNodes,
    onWarning: (message) => listener.onNote?.(`warning: ${message}`),
    onControlLost: earlyStop.onControlLost,
    onInvariantViolation: earlyStop.onInvariantViolation,
  });
}
