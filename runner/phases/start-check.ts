import type { Cluster } from '../../core/cluster/cluster.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { worldTraits, getNodeKind } from '../../core/cluster/world-traits.ts';
import { findExitAtStart } from '../../core/cluster/incarnation.ts';
import { getSimulatorLimits } from '../../core/simulation/simulator-limits.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';
import { messageOf } from '../../core/message-of.ts';
import { hasStorage } from '../../core/cluster/real-node.ts';
import type { ClusterContext, StartFacts } from '../run-context.ts';
import { createNotReadyVerdict, runBaseline } from './baseline.ts';
import { prepareCluster } from './prepare-cluster.ts';
import { NotReady, SeveralLeaders } from './readiness.ts';
import { monitorStart, quoteFailedMembers, quoteLogEnds } from './start-monitor.ts';
import { mayHaveOneObject } from '../test.ts';
import { findExits } from '../monitor.ts';
import { placeNodes } from '../distances.ts';
import type { JudgedCrash } from '../verdict/crashes.ts';
import { assertUpdatesHaveKeys } from '../clients/unused-keys.ts';
import { runPreflight } from '../faults/check-faults.ts';
import type { Exchange } from './smoke-test.ts';
import type { ObservedOutage } from '../findings/observation.ts';

/** A start after which clients can begin. */
export interface Start extends StartFacts {
  readonly baseline: Verdict | undefined;
  /** The operations of the baseline that the history must begin with. */
  readonly baselineEvents: readonly OpEvent[];
  /** The operations that succeeded in the baseline. */
  readonly baselineSuccesses: readonly Exchange[];
  /** The measured round trips, if the plan places the nodes at a distance. */
  readonly distances: Cluster['facts'] | undefined;
}

/** A start that ends the run with a verdict, before clients begin. */
export interface FailedStart {
  readonly notReady: string;
  readonly baseline: Verdict | undefined;
  readonly crashes: readonly JudgedCrash[];
  /** The last log lines of simulated programs, unless a crash has its own, and of failed services. */
  readonly logEnds?: readonly string[];
  /** Present if the cluster had served, and then stopped. */
  readonly outages?: readonly ObservedOutage[];
}

/** Checks that the cluster serves and that the faults work, and prepares it for the workload. */
export async function checkStart(context: ClusterContext): Promise<Start | FailedStart> {
  const { test, cluster, listener } = context;
  const { plan, system, workload } = test;
  // A saved plan may meet another file than the one that it was made for.
  assertUpdatesHaveKeys(system, plan.world, workload);
  const checking = checkReadiness(context);
  let { nemeses } = test;
  if (worldTraits[cluster.world].hasRealProcesses) {
    // Also after a failed start, which the preparation for a fault may have caused.
    await Promise.allSettled([checking]);
    if (listener.signal?.aborted !== true) nemeses = await runPreflight(test, cluster, listener);
  }
  const { notReady, baseline, ...learned } = await checking;
  const { baselineEvents = [], baselineSuccesses = [], presumesStandbys = false } = learned;
  if (notReady !== null) {
    const { nodes } = cluster;
    const interruptedStart = cluster.programs?.interruptedStart;
    const crashes = (await findExits(test, nodes)).map((crash) =>
      interruptedStart !== undefined && crash.node === nodes[0]?.id
        ? { ...crash, interruptedStart }
        : crash,
    );
    const needsLogs = getNodeKind(plan) === 'program' && crashes.length === 0;
    const logEnds = needsLogs ? await quoteLogEnds(cluster.nodes) : [];
    if (cluster.services !== undefined) logEnds.push(...(await quoteFailedMembers(cluster)));
    return { notReady, baseline, crashes, logEnds };
  }

  // A power failure should hit what clients wrote, not the installation.
  for (const { storage } of cluster.nodes.filter(hasStorage)) await storage.sync();
  const distances = plan.geography && (await placeNodes(cluster, plan.geography, listener));
  const ignoresKeys = system.driver.ignoresKeys?.(workload.operations) === true;
  return {
    nemeses,
    ignoresKeys,
    presumesStandbys,
    baseline,
    baselineEvents,
    baselineSuccesses,
    distances,
  };
}

interface Readiness {
  /** Why clients cannot begin, or null if they can. */
  readonly notReady: string | null;
  readonly presumesStandbys?: boolean;
  readonly baseline?: Verdict | undefined;
  readonly baselineEvents?: readonly OpEvent[] | undefined;
  readonly baselineSuccesses?: readonly Exchange[] | undefined;
}

/**
 * Sets the cluster up, waits until it is ready, then runs the baseline. Some failures to become ready are verdicts
 * and not errors: a simulated cluster that violates an invariant, throws, keeps several leaders or fails after a gap in the simulator, and a
 * user-defined cluster that runs but never forms.
 */
async function checkReadiness(context: ClusterContext): Promise<Readiness> {
  const { test, cluster, listener, earlyStop, meter } = context;
  const { plan, system } = test;
  const timers = getNodeKind(test.plan) === 'real' ? test.clock : listener.realTimers;
  using monitor = monitorStart(cluster.nodes, timers ?? test.clock, timers && listener.onNote);
  let presumesStandbys = false;
  const startListener = {
    ...listener,
    onUnready: monitor.update,
    onStandbysPresumed: () => {
      presumesStandbys = true;
    },
  };
  const say = (message: string): void => {
    meter.say(message);
    monitor.update(message);
  };
  // A real cluster may fail to start because of the machine, which is an error and not a verdict.
  const isSimulated = !worldTraits[plan.world].hasRealProcesses;
  // A violated invariant or an exception is a finding, which a failed baseline must not hide.
  const hasViolation = (): boolean =>
    isSimulated && (earlyStop.violated() || (cluster.thrown ?? []).length > 0);
  try {
    await prepareCluster(test, cluster, startListener, say);
  } catch (error) {
    if (isSimulated && error instanceof SeveralLeaders) return { notReady: error.message };
    if (hasViolation()) return { notReady: 'the cluster never became ready' };
    if (listener.signal?.aborted === true || error instanceof UnsupportedUse) throw error;
    const hasExited = findExitAtStart(error) !== undefined;
    if (getSimulatorLimits(cluster.programs?.collectFacts()).simulatorGaps !== undefined) {
      const notReady = hasExited ? 'a node exited' : messageOf(error);
      return { notReady, baseline: createNotReadyVerdict(notReady, test) };
    }
    const interruptedStart = cluster.programs?.interruptedStart;
    if (interruptedStart !== undefined) {
      // An exit at a first start is usually a mistake in the command. After a crash, it is a finding.
      if (hasExited && !(await cluster.nodes[0]?.isRunning()))
        return { notReady: `a node did not start after ${interruptedStart}` };
      if (error instanceof Error) error.message += `; before that, ${interruptedStart}`;
    }
    if (error instanceof NotReady && system.traits.needsBaseline) {
      return { notReady: error.message, baseline: createNotReadyVerdict(error.message, test) };
    }
    if (getNodeKind(plan) === 'program' && !hasExited && error instanceof Error)
      error.message = [error.message, ...(await quoteLogEnds(cluster.nodes))].join('\n');
    throw error;
  }
  // Operations that a stateful generator does not know of would make its state wrong.
  const { hasCustomGenerator, probe, smokeTest } = test.workload;
  // So would a node that keeps one object for its own workload, unless the driver can tell.
  const mayKeepOwnObject =
    system.driver.ignoresKeys === undefined &&
    system.extensions?.workloads?.some(({ name }) => name === test.workload.name) === true;
  const hasNoBaseline =
    mayHaveOneObject(test) ||
    ((hasCustomGenerator === true || mayKeepOwnObject) && (probe ?? smokeTest) === undefined);
  if (!system.traits.needsBaseline || hasNoBaseline) return { notReady: null, presumesStandbys };
  say('baseline: testing the client and the cluster without faults');
  const { verdict, events, successes } = await runBaseline(test, cluster, startListener);
  const notReady = verdict.valid === 'unknown' ? verdict.summary : null;
  if (notReady !== null && hasViolation()) return { notReady: 'the baseline did not finish' };
  return {
    notReady,
    baseline: verdict,
    baselineEvents: events,
    baselineSuccesses: successes,
    presumesStandbys,
  };
}
