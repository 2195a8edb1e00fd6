import { type Cluster, type Node, isContainer } from '../core/cluster/cluster.ts';
import { isMonitored } from '../core/cluster/incarnation.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { findExpectedExit, listExpectedExits } from './findings/expected-exits.ts';
import { isRoutine, judge } from './findings/judge.ts';
import type { Circumstances, Declarations } from './findings/observation.ts';
import {
  type Crash,
  type JudgedCrash,
  findLoggedCrashes,
  findNodesThatWentDown,
  isViolation,
  observeExits,
} from './verdict/crashes.ts';
import {
  type IncarnationSpan,
  hasStarted,
  listIncarnationSpans,
} from './verdict/incarnation-spans.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import { type LinkRecord, sampleLinks } from './faults/link-use.ts';
import { type RunContext, getCircumstances } from './run-context.ts';
import type { Test } from './test.ts';
import { type ObservedServiceExit, listServiceExits } from './verdict/service-exits.ts';
import { findRefusedStarts } from './verdict/refused-starts.ts';
import { type LogRecords, createLineLocator } from './logs/line-times.ts';
import type { FinalLogs, Logs } from './logs/read.ts';
import { findUncaughtExceptions } from './logs/uncaught-exceptions.ts';
import { addSources } from './logs/detector-findings.ts';

/** What dtest saw of processes and links. Each field is absent in worlds that cannot see it. */
export interface Monitoring extends LogRecords {
  /** Exits in the order of time, then the crashes that only a log shows. */
  readonly crashes?: readonly JudgedCrash[] | undefined;
  /** The nodes that refused connections while their process ran, with no fault to explain it. */
  readonly wentDown?: readonly NodeId[] | undefined;
  readonly serviceExits?: readonly ObservedServiceExit[] | undefined;
  /** By node, the files that grew where no disk fault reaches them. */
  readonly dataElsewhere?: ReadonlyMap<NodeId, readonly string[]> | undefined;
  readonly links?: LinkRecord | undefined;
  readonly logs?: Pick<Logs, 'gaps' | 'matched'> | undefined;
}

/**
 * What a command does about a node that fails at a restart. A run `retries` until it is back. A
 * benchmark or an aborted run `gives-up`. `dtest try` restarts `all-at-once`, and checks that itself.
 */
type Restarts = 'retries' | 'gives-up' | 'all-at-once';

export interface ExitContext extends Circumstances {
  /** Default: `retries`. */
  readonly restarts?: Restarts | undefined;
}

export interface Monitor extends Disposable {
  /** Must be called before the cluster is stopped. */
  finish(restarts?: Restarts): Promise<Monitoring>;
}

type MonitorContext = Pick<RunContext, 'test' | 'cluster' | 'recorder' | 'start'>;

/**
 * Starts monitoring the processes and links of a ready cluster. `finish` returns the link samples,
 * process incarnations and crashes. Exceptions in `startupLogs` are not crashes: while a cluster forms,
 * a program may fail and be restarted until its peers are up.
 */
export function monitorCluster(
  context: MonitorContext & Pick<RunContext, 'logSampler'>,
  startupLogs: Logs,
  finalLogs: FinalLogs,
): Monitor {
  const { test, cluster, recorder, start } = context;
  const { nodes } = cluster;
  const sampler = sampleLinks(cluster.network, test, recorder.nowNs);
  return {
    async finish(restarts) {
      const links = await sampler?.finish();
      if (!nodes.some(isMonitored)) return { links };
      // Logs first: an exit after this point has no exception in them that would count twice.
      const final = await finalLogs.read();
      const incarnations = await listIncarnationSpans(nodes, recorder.nowNs);
      const history = recorder.history();
      const windows = listFaultWindows(history);
      // A process that a request has asked to exit refuses connections while it shuts down.
      const serving = incarnations.filter(
        ({ exit }) => exit?.code !== 0 || !test.system.traits.mayBeAskedToExit,
      );
      const wentDown = [...findNodesThatWentDown(history, windows, serving, test.nemeses)];
      const logSamples = context.logSampler?.samples;
      const seen = { incarnations, logSamples, startupLogs, logs: final, wentDown };
      const found = examineNodes(seen, { ...test, nemeses: start.nemeses, windows, restarts });
      const serviceExits = await listServiceExits(cluster.services ?? [], recorder.nowNs);
      const dataElsewhere = await mapDataElsewhere(nodes);
      return { links, incarnations, logSamples, wentDown, serviceExits, dataElsewhere, ...found };
    },
    [Symbol.dispose]: () => sampler?.stop(),
  };
}

async function mapDataElsewhere(nodes: readonly Node[]): Promise<Monitoring['dataElsewhere']> {
  const pathsByNode = new Map<NodeId, readonly string[]>();
  for (const node of nodes) {
    if (isContainer(node) && node.listDataElsewhere !== undefined)
      pathsByNode.set(node.id, await node.listDataElsewhere());
  }
  return pathsByNode;
}

/** Lists the exits of nodes. With only declarations, as before a workload, no fault excuses one. */
export async function findExits(
  context: Declarations | ExitContext,
  nodes: readonly Node[],
  nowNs: () => number = () => 0,
): Promise<JudgedCrash[]> {
  const incarnations = await listIncarnationSpans(nodes, nowNs);
  return listExits(incarnations, { nemeses: new Map(), windows: [], ...context });
}

/**
 * Awaits a step that precedes the workload. If it fails and a node exited unexpectedly, resolves
 * with `{ crashes }`; any other failure is rethrown.
 */
export async function unlessCrashed<Result>(
  step: Promise<Result>,
  test: Test,
  cluster: Cluster,
): Promise<Result | { readonly crashes: readonly JudgedCrash[] }> {
  try {
    return await step;
  } catch (error) {
    const crashes = await findExits(test, cluster.nodes);
    if (crashes.every(({ judgment }) => judgment.status === 'excused')) throw error;
    return { crashes };
  }
}

/** Whether one of the nodes has exited in a way that makes the run invalid, whatever it does from now on. */
export async function hasCrashed(
  nodes: readonly NodeId[],
  context: MonitorContext,
): Promise<boolean> {
  const { cluster, recorder } = context;
  const incarnations = await listIncarnationSpans(cluster.nodes, recorder.nowNs);
  return listExits(incarnations, getCircumstances(context)).some(
    (crash) => nodes.includes(crash.node) && isViolation(crash) && !crash.failedAfterHealing,
  );
}

/** Lists the nodes that are down after an exit that is declared as part of the system's design. */
export async function listExitedByDesign({
  test,
  cluster,
  recorder,
}: MonitorContext): Promise<Node[]> {
  if (listExpectedExits(test).length === 0) return [];
  const incarnations = await listIncarnationSpans(cluster.nodes, recorder.nowNs);
  return cluster.nodes.filter(({ id }) => {
    const last = incarnations.findLast(({ node }) => node === id);
    if (last?.exit === undefined) return false;
    return observeExits(last).some(
      ({ seen }) => seen.isChild !== true && findExpectedExit(seen, test) !== undefined,
    );
  });
}

const disturbance = 'it was refusing to start during a fault or while a peer was down';

function listExits(incarnations: readonly IncarnationSpan[], context: ExitContext): JudgedCrash[] {
  const { refused, final } = findRefusedStarts(incarnations, context);
  const exits = incarnations.flatMap((incarnation) => {
    const isRefusal =
      context.restarts === 'all-at-once'
        ? incarnation.startNs > 0 && incarnation.exit !== undefined && !hasStarted(incarnation)
        : refused.has(incarnation) && !final.has(incarnation);
    const isFinal = final.has(incarnation);
    return observeExits(incarnation).flatMap((crash): JudgedCrash | [] => {
      if (isRoutine(crash.seen)) return [];
      const seen = {
        ...crash.seen,
        startObstacle: crash.seen.startObstacle ?? (isRefusal ? disturbance : undefined),
        wasNotRetried: isFinal && context.restarts === 'gives-up',
      };
      const judgment = judge(seen, context);
      // No retry can make up for a defect.
      const isDown = isFinal && seen.manner !== 'defect';
      return {
        ...crash,
        ...describeDetected(crash, context),
        seen,
        judgment,
        ...(isDown && { failedAfterHealing: true }),
      };
    });
  });
  return exits.sort((one, other) => one.seen.latestNs - other.seen.latestNs);
}

function describeDetected(
  { detected, isChild }: Crash,
  { system }: ExitContext,
): Pick<Crash, 'detected' | 'hasLostData'> {
  if (detected === undefined) return {};
  const { isInMemory, mustSurvive } = system.traits;
  const hasLostData = isInMemory && !mustSurvive.includes('kill') && isChild !== true;
  return { detected: addSources(detected, system), ...(hasLostData && { hasLostData }) };
}

interface NodeObservations extends LogRecords {
  readonly incarnations: readonly IncarnationSpan[];
  /** The beginning of `logs` in which an exception is not a crash. */
  readonly startupLogs?: Logs | undefined;
  readonly logs: Logs;
  readonly wentDown: readonly NodeId[];
}

/** Finds the crashes of a cluster whose logs were read before and after its load, and the gaps in them. */
export function examineNodes(
  seen: NodeObservations & { readonly startupLogs: Logs },
  context: ExitContext,
): { readonly crashes: readonly JudgedCrash[]; readonly logs: Pick<Logs, 'gaps' | 'matched'> } {
  const { startupLogs, logs } = seen;
  const { isWhole } = startupLogs;
  return {
    // If the start could not be read, any exception may belong to it.
    crashes: findCrashes(isWhole ? seen : { ...seen, startupLogs: logs }, context),
    logs: { gaps: isWhole ? logs.gaps : startupLogs.gaps, matched: logs.matched },
  };
}

/** Returns the exits in the order of time, then the crashes that only a log shows. */
export function findCrashes(seen: NodeObservations, context: ExitContext): JudgedCrash[] {
  const { incarnations, logSamples, startupLogs, logs, wentDown } = seen;
  const exits = listExits(incarnations, context);
  const logged = [...logs.excerpts].flatMap(([node, log]) =>
    findLoggedCrashes({
      node,
      log,
      atStartup: findUncaughtExceptions(startupLogs?.excerpts.get(node) ?? '').map(
        ({ message }) => message,
      ),
      exits: exits.filter((exit) => exit.node === node),
      wentDown: wentDown.includes(node),
      locate: createLineLocator(
        { node, lines: log.split('\n') },
        { ...context, incarnations, logSamples },
      ),
    }),
  );
  return [...exits, ...logged.map((crash) => ({ ...crash, judgment: judge(crash.seen, context) }))];
}
