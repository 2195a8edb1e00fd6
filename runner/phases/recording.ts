import type { NodeId } from '../../core/cluster/node-id.ts';
import type { RunStats } from '../../core/run/run.ts';
import type { JudgedVerdict } from '../findings/findings.ts';
import { checkLeaderReports, createReportLog } from '../leader-reports/check.ts';
import { sampleStates } from '../leader-reports/idle-states.ts';
import { type Observer, observe } from '../observer.ts';
import { areLinksUsed } from '../faults/link-use.ts';
import { type Monitor, type Monitoring, monitorCluster } from '../monitor.ts';
import { LogSampler } from '../logs/sampler.ts';
import { createRecorder } from '../recorder.ts';
import { countInDoubt } from '../in-doubt.ts';
import type { RunContext } from '../run-context.ts';
import type { Start } from './start-check.ts';
import type { EventSink, Test } from '../test.ts';
import type { Clients } from './connect-clients.ts';
import type { StartedCluster } from './start-cluster.ts';
import type { Aftermath } from './after-faults.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { Waivers } from '../waivers.ts';

/** A run whose operations, node statuses, processes and links are being recorded. */
export interface Recording extends RunContext, Clients, Pick<StartedCluster, 'session' | 'logs'> {
  readonly start: Start;
  readonly monitor: Monitor;
}

/** What was counted and monitored until the end of the recovery check. */
export interface Measurements extends Monitoring {
  /** The verdict on the terms and hashes that the nodes reported, if they reported any. */
  readonly leaderReports?: JudgedVerdict | undefined;
  /** The number of messages between nodes, if the world counts them. */
  readonly messages?: number | undefined;
  /** The number of requests that each node served, if they are counted. */
  readonly shares?: RunStats['shares'] | undefined;
  readonly inDoubt?: RunStats['inDoubt'] | undefined;
  /**
   * Whether nothing was ever delivered over the links that faults can cut. False if that is
   * unknown.
   */
  readonly areLinksIdle?: boolean;
}

const inspectIntervalMs = 150;
/** More would tell nothing new, and a simulation spends much of its time on them. */
const pollsPerElection = 3;

/** Starts the run's clock, its history, and the observation of the cluster. */
export function startRecording(
  ready: StartedCluster & Clients & { readonly start: Start },
  sink: EventSink,
  cleanup: AsyncDisposableStack,
): Recording {
  const { test, cluster, start, listener, earlyStop } = ready;
  const { system, clock } = test;
  const paging = sink.paging && canCheckInParts(test) ? sink.paging : undefined;
  const recorder = createRecorder(sink, clock, earlyStop.see, paging);
  // The run's clock starts after the baseline.
  for (const event of start.baselineEvents) recorder.append({ ...event, timeNs: 0 });
  const observer = observe({
    cluster,
    system,
    clock,
    nowNs: recorder.nowNs,
    intervalMs: Math.max(inspectIntervalMs, (test.plan.electionMs ?? 0) / pollsPerElection),
    presumesStandbys: start.presumesStandbys,
    reports: createReportLog(test),
    onSample: listener.onSample,
  });
  cleanup.use(observer);
  const logSampler =
    getNodeKind(test.plan) === 'real' ? new LogSampler(cluster.nodes, test) : undefined;
  const watched = { test, cluster, recorder, start, logSampler };
  const monitor = monitorCluster(watched, ready.startupLogs, ready.session.logs);
  cleanup.use(monitor);
  return { ...ready, recorder, observer, monitor, logSampler, waivers: new Waivers() };
}

/**
 * A history that will be checked as a whole stays in the heap, where the run sees it grow and ends in time. That
 * includes the wait for an eventual guarantee, which checks the history again and again.
 */
function canCheckInParts({ plan, workload }: Test): boolean {
  const mayWait = workload.guarantee?.(plan).mayHoldLater ?? plan.checkerOptions?.settleMs;
  if (mayWait !== undefined || workload.hasCustomChecker === true) return false;
  return workload.checker(plan).areKeysIndependent === true;
}

/** Saves the history and reads the counters, before the final checks disturb the cluster. */
export async function finishRecording(
  run: Recording,
  { phases, outages = [] }: Aftermath,
): Promise<Measurements> {
  const { cluster, recorder, observer, balancer, monitor, meter } = run;
  meter.say("reading the nodes' counters and logs");
  await recorder.flush();
  const shares = await (balancer?.shares() ?? countRequestsByNode(observer));
  const inDoubt = await countInDoubt(observer);
  const messages = await cluster.network.messages?.();
  const areLinksIdle = !(await areLinksUsed(cluster.network));
  await sampleStates(run);
  const isHealthy = phases.resume.status === 'passed' && outages.length === 0;
  const leaderReports = await checkLeaderReports(run, { isHealthy });
  const monitoring = await monitor.finish();
  return { shares, inDoubt, messages, areLinksIdle, leaderReports, ...monitoring };
}

/**
 * Returns the number of requests that each node served; undefined if the nodes do not count them.
 */
async function countRequestsByNode(
  observer: Pick<Observer, 'statusSamples' | 'look'>,
): Promise<Readonly<Record<NodeId, number>> | undefined> {
  const counted = (statuses: Observer['statusSamples'][number]['statuses']): [NodeId, number][] =>
    Object.entries(statuses).flatMap(([id, status]) => {
      const own = status?.counters?.carriedOut;
      return own === undefined ? [] : [[id, own]];
    });
  // Other systems are not polled again.
  if (!observer.statusSamples.some(({ statuses }) => counted(statuses).length > 0))
    return undefined;
  return Object.fromEntries(counted((await observer.look()).statuses));
}
