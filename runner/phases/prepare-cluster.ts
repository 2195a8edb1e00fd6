import type { Clock } from '../../core/time/clock.ts';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import { assertRunning, isMonitored } from '../../core/cluster/incarnation.ts';
import type { Session } from '../session.ts';
import type { Test } from '../test.ts';
import { type ReadinessListener, explainInterruption, waitForReadiness } from './readiness.ts';
import { monitorStart } from './start-monitor.ts';

const exitPollIntervalMs = 250;

interface PreparationListener extends ReadinessListener {
  /** Awaited between `setup` and the wait for readiness. */
  readonly onSetUp?: (() => Promise<void>) | undefined;
}

type StartingTest = Pick<Test, 'system' | 'clock'> & {
  readonly plan: Pick<Test['plan'], 'settings'>;
};

/**
 * Sets up a cluster that has just started, and waits until it is ready.
 * If a node exits, it rejects at once, whatever it was waiting for.
 */
export async function prepareCluster(
  test: StartingTest & Partial<Pick<Test, 'workload'>>,
  cluster: Cluster,
  listener: PreparationListener,
  onProgress: (message: string) => void,
): Promise<void> {
  const ended = new AbortController();
  const failed = new AbortController();
  const signal = AbortSignal.any([failed.signal, listener.signal ?? failed.signal]);
  const prepare = async (): Promise<void> => {
    const options = { settings: test.plan.settings, signal, onProgress };
    const setup = test.system.driver.setup?.(cluster.nodes, test.workload, options);
    await explainInterruption(setup, listener);
    if (listener.onSetUp !== undefined) await listener.onSetUp();
    onProgress('waiting until all nodes are ready');
    if (cluster.nodes.length > 0) await waitForReadiness(test, cluster, { ...listener, signal });
  };
  if (!cluster.nodes.some(isMonitored)) return prepare();
  try {
    await Promise.race([prepare(), watchForExits(cluster.nodes, test.clock, ended.signal)]);
  } catch (error) {
    failed.abort();
    throw error;
  } finally {
    ended.abort();
  }
}

/** Prepares a cluster that has no baseline, and reports what a slow start is waiting for. */
export async function waitUntilReady(
  { test, cluster }: Session,
  { signal, onNote, onSetUp }: Pick<PreparationListener, 'signal' | 'onNote' | 'onSetUp'>,
): Promise<void> {
  using monitor = monitorStart(cluster.nodes, test.clock, onNote);
  await prepareCluster(
    test,
    cluster,
    { signal, onSetUp, onUnready: monitor.update },
    monitor.update,
  );
}

async function watchForExits(
  nodes: readonly Node[],
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    for (const node of nodes.filter(isMonitored)) {
      // A pod may serve before Kubernetes reports that it runs.
      if ((await node.incarnations()).at(-1)?.exit !== undefined) await assertRunning(node);
    }
    await clock.sleep(exitPollIntervalMs, signal);
  }
}
