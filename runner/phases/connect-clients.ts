import type { LoadBalancer } from '../../core/system/load-balancer.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import { createKeyGuard } from '../clients/key-guard.ts';
import { type Logs, readLogs } from '../logs/read.ts';
import { unlessCrashed } from '../monitor.ts';
import type { RunContext } from '../run-context.ts';
import type { FailedStart } from './start-check.ts';
import { OutageError } from '../clients/unused-keys.ts';
import { createWorkers } from '../clients/workers.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { LogSamples } from '../standstill/log-onset.ts';
import type { ProcedureNeeds, StartedCluster } from './start-cluster.ts';
import { getStandstillLimitMs } from '../standstill/service-tracker.ts';
import { defaultVirtualWaitMs } from '../recovery-policy.ts';
import { observeFailedSearch } from '../standstill/report.ts';

/** Clients that are ready to send the workload. */
export interface Clients extends Pick<RunContext, 'workers' | 'readsAbsentKeys'> {
  readonly balancer: LoadBalancer | undefined;
  /** The start of the run's keys. */
  readonly firstKey: number;
  /** What the nodes logged before the workload. */
  readonly startupLogs: Logs;
  /** What they log while they serve, for comparison if they stop. */
  readonly earlyLogs: LogSamples;
}

/** A seed may choose a timeout that most reads miss. */
const minSearchTimeoutMs = 2000;

/** Connects the clients to keys that are not in use. Disposing of `cleanup` disconnects them. */
export async function connectClients(
  { test, cluster, meter, session, logs }: StartedCluster,
  needs: ProcedureNeeds,
  cleanup: AsyncDisposableStack,
): Promise<Clients | Omit<FailedStart, 'baseline'>> {
  const { plan, system, clock } = test;
  const balancer = cleanup.use(
    await test.openLoadBalancer?.(listClientNodes(system, cluster.nodes)),
  );
  const entry = balancer?.node ?? (await cluster.openEntry?.());
  const reachable = entry === undefined ? cluster : { ...cluster, nodes: [entry] };
  const { timeoutMs, settings, concurrency } = plan;
  const clientOptions = { cluster: reachable, system, clock, timeoutMs, settings };

  const earlyLogs = new LogSamples(cluster.nodes, clock);
  await earlyLogs.take();

  if (!needs.client) {
    const workers = createWorkers({
      ...clientOptions,
      concurrency,
      firstKey: 0,
      guarded: undefined,
      workload: test.workload,
    });
    const startupLogs = await readLogs(cluster.nodes, test);
    return { workers, firstKey: 0, readsAbsentKeys: false, balancer, startupLogs, earlyLogs };
  }

  const isSimulated = getNodeKind(plan) !== 'real';
  const search = session.findKeys({
    cluster: reachable,
    timeoutMs: Math.max(timeoutMs, minSearchTimeoutMs),
    maxOutageMs: Math.max(getStandstillLimitMs(test), isSimulated ? defaultVirtualWaitMs : 0),
    workload: test.workload,
    concurrency,
    hasUnusedKeys: plan.hasUnusedKeys,
    onProgress: (message) => meter.say(message),
  });
  const keys = await unlessCrashed(search, test, cluster).catch((error: unknown) => {
    if (error instanceof OutageError) return error;
    throw error;
  });
  if (keys instanceof OutageError) {
    const outage = await observeFailedSearch(keys, { test, cluster, logs, earlyLogs });
    return { notReady: outage.summary, crashes: [], outages: [outage] };
  }
  if ('crashes' in keys) return { notReady: 'a node crashed', ...keys };
  const { firstKey, readsAbsentKeys, isUnused } = keys;
  const guarded = readsAbsentKeys ? createKeyGuard(firstKey, isUnused) : undefined;
  const workers = createWorkers({
    ...clientOptions,
    concurrency,
    firstKey,
    guarded,
    workload: test.workload,
  });
  cleanup.use(workers);
  // In real time, some clients take seconds to start, which must not count as the system's latency.
  if (getNodeKind(test.plan) === 'real') await workers.connect();
  // Must finish before the workload, or a crash in its first operations would count as part of startup.
  const startupLogs = await readLogs(cluster.nodes, test);
  return { workers, firstKey, readsAbsentKeys, balancer, startupLogs, earlyLogs };
}
