import { randomInt } from 'node:crypto';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import { findExitAtStart } from '../../core/cluster/incarnation.ts';
import { type NodeId, nodeIds } from '../../core/cluster/node-id.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { parseDuration } from '../durations.ts';
import { messageOf } from '../../core/failure.ts';
import type { World, WorldOptions } from '../../core/cluster/world.ts';
import { findUnusedKeys } from '../../runner/clients/unused-keys.ts';
import { waitForReadiness } from '../../runner/phases/readiness.ts';
import { monitorStart } from '../../runner/phases/start-monitor.ts';
import { ownerMark } from '../owner.ts';
import { listSupportedWorkloads } from '../registry/parts.ts';
import { realClock } from '../real-clock.ts';
import { whyFaultUnsupported } from '../worlds/compatibility.ts';
import { calibrate } from './calibrate.ts';
import { tryLinks } from './cut-links.ts';
import { tryDeadNode } from './dead-node.ts';
import { loadChanged } from './edits.ts';
import { type Change, type TryCheck, unknownCause } from './try-check.ts';
import { waitForFirstWrite } from './first-write.ts';
import { tryOperations } from './operations.ts';
import { tryCustomWorkloads } from './custom-workloads.ts';
import { isUnreplicated, tryOtherNodes } from './other-nodes.ts';
import { listPortChanges, waitForDeclaredPorts } from './ports.ts';
import { tryPropagation } from './propagation.ts';
import { tryRestart } from './restart.ts';
import { type TrialWorkload, listTrialWorkloads } from './smoke-tests.ts';
import { adviseOnStartError, explainKeySearch, explainUnreadiness } from './start-problems.ts';
import { withdrawUnsafeProposals } from './stopped-cluster.ts';
import { DockerFailed } from '../run/local-fallback.ts';
import { createRunId } from '../run/run-id.ts';
import { type Trial, defaultSettleMs, highKeys, readMissing, sortLeaderFirst } from './trial.ts';
import { tryNodeHealth } from './node-health.ts';

export interface ClusterTrial {
  readonly system: System;
  /** The changes to its file with which the system was loaded. */
  readonly changes: readonly Change[];
  readonly world: World;
  readonly nodes: number;
  readonly settings: Settings;
  readonly timeoutMs: number;
  /** An existing directory for the nodes' data. */
  readonly workDir: string;
  /** Such a system only has to start, because an exploration uses no client and cuts no link. */
  readonly hasOnlyScenarios?: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((doing: string) => void) | undefined;
  /** Called with what a slow start is waiting for, and with the nodes' last log lines. */
  readonly onNote?: ((line: string) => void) | undefined;
}

export interface TriedCluster {
  readonly findings: readonly TryCheck[];
  readonly logs: Readonly<Record<NodeId, readonly string[]>>;
  /** Set if no write was read back, or if it did not reach the other nodes. */
  readonly startProblem?: StartProblem;
}

/** A problem that another way to start the cluster may solve. */
interface StartProblem {
  readonly finding: TryCheck;
  readonly isWritable: boolean;
  readonly alternatives: readonly Change[];
}

const startInOrder: Change = { field: 'startIntervalMs', value: '3000' };

/** Starts a cluster, runs all applicable checks and stops it. */
export async function tryCluster(request: ClusterTrial): Promise<TriedCluster> {
  const { system, world, nodes, signal, onProgress } = request;
  const startedNs = clockOf(world).nowNs();
  const start = { did: `start ${nodes === 1 ? 'a node' : `${nodes} nodes`}`, expected: 'ready' };
  const { nodePorts, startIntervalMs } = system.launch;
  const reordered = nodePorts !== undefined && startIntervalMs === undefined ? [startInOrder] : [];
  onProgress?.(`${start.did}, and wait for readiness`);
  let started: Cluster;
  const earlyLogs: Record<NodeId, readonly string[]> = {};
  try {
    started = await startCluster(request, (name, log) => {
      earlyLogs[name] = toLogLines(log);
      return Promise.resolve();
    });
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof DockerFailed) throw error;
    const came = messageOf(error);
    const finding = { ...start, came, result: 'wrong', next: adviseOnStartError(error) } as const;
    const hasExited = findExitAtStart(error) !== undefined;
    const startProblem = { finding, isWritable: false, alternatives: hasExited ? reordered : [] };
    return { findings: [finding], logs: earlyLogs, startProblem };
  }
  await using cluster = started;
  await using _system = { [Symbol.asyncDispose]: async () => system.driver.close?.() };
  const trial = createTrial(request, cluster);
  const giveUp = async (
    finding: TryCheck,
    earlier: readonly TryCheck[] = [],
  ): Promise<TriedCluster> => ({
    findings: [...earlier, finding],
    logs: await readLogTails(cluster),
    startProblem: {
      finding,
      isWritable: false,
      alternatives: [...(await listPortChanges(trial)), ...reordered],
    },
  });
  const problem = await prepareCluster(trial, request);
  if (problem !== null) return await giveUp({ ...start, result: 'wrong', ...problem });
  const afterMs = Math.round((trial.clock.nowNs() - startedNs) / 1e6);
  const came = `ready after ${afterMs} ms${await describeLeader(trial)}`;
  const ready: TryCheck = { ...start, came, result: 'good' };
  if (request.hasOnlyScenarios === true)
    return { findings: [ready], logs: await readLogTails(cluster) };
  const [leader] = await sortLeaderFirst(trial);
  if (leader !== undefined && (await ignoresKeys(trial))) {
    // Calibration and the probe cases each need an unused key.
    const findings = [
      ready,
      ...(await runChecks({ ...trial, hasKeys: false }, leader, onProgress)),
    ];
    return { findings, logs: await readLogTails(cluster) };
  }
  onProgress?.('waiting for the first successful write');
  const first = await waitForFirstWrite(trial);
  if ('problem' in first) return await giveUp(first.problem, [ready]);
  onProgress?.('checking that the client understands the responses');
  const {
    findings,
    trial: calibrated,
    isUsable,
  } = first.roundTrip === undefined
    ? { findings: [], trial, isUsable: true }
    : await calibrate(trial, first.roundTrip);
  const rest = isUsable ? await runChecks(calibrated, first.serving, onProgress) : [];
  const logs = await readLogTails(cluster);
  const proposals = await withdrawUnsafeProposals(calibrated, first.serving, findings);
  // The remaining checks say nothing about the file if they ran with a line that was withdrawn.
  if (proposals.some((each, at) => each !== findings[at]))
    return { findings: [ready, ...proposals], logs };
  const finding = rest.find(isUnreplicated);
  return {
    findings: [ready, ...proposals, ...rest],
    logs,
    ...(finding && { startProblem: { finding, isWritable: true, alternatives: reordered } }),
  };
}

/** Runs `setup` and waits for the nodes. Resolves with null if they are ready. */
async function prepareCluster(
  trial: Trial,
  { world, onNote }: ClusterTrial,
): Promise<Pick<TryCheck, 'came' | 'next' | 'exchanges'> | null> {
  using monitor = monitorStart(trial.cluster.nodes, trial.clock, world.time ? undefined : onNote);
  const onProgress = monitor.update;
  // A command of `setup` may be what makes a node open its port.
  const isSetupFirst = trial.system.launch.copiesDirectory === true;
  const earlyError = isSetupFirst ? await runSetup(trial, onProgress) : null;
  const misplaced = earlyError === null ? await waitForDeclaredPorts(trial) : null;
  if (misplaced !== null) return { came: misplaced };
  const setupError = isSetupFirst ? earlyError : await runSetup(trial, onProgress);
  if (setupError !== null) return { came: setupError, next: unknownCause };
  try {
    await waitForReadiness(trial, trial.cluster, { signal: trial.signal, onUnready: onProgress });
    return null;
  } catch (error) {
    trial.signal?.throwIfAborted();
    return { came: messageOf(error), ...(await explainUnreadiness(trial, error)) };
  }
}

/** A client of functions shows whether it uses keys only when one of them is called. */
async function ignoresKeys(trial: Trial): Promise<boolean> {
  const { driver } = trial.system;
  const ask = (): boolean | undefined => driver.ignoresKeys?.(driver.operations);
  for (const node of driver.operations.includes('read') ? trial.clientNodes : []) {
    if (ask() === undefined) await readMissing(trial, node);
  }
  return ask() === true;
}

async function runChecks(
  calibrated: Trial,
  serving: Node,
  onProgress: ClusterTrial['onProgress'],
): Promise<readonly TryCheck[]> {
  const startNs = calibrated.clock.nowNs();
  const keys = await findUnusedKeys({
    ...calibrated,
    workload: listSupportedWorkloads(calibrated.system)[0],
  }).catch((error: unknown) => ({ error }));
  if ('error' in keys) return [await explainKeySearch(calibrated, keys.error)];
  const trial = { ...calibrated, freshKey: createKeySource(calibrated.cluster, keys.firstKey) };
  const findings: TryCheck[] = [];
  let workloads: readonly TrialWorkload[] | undefined;
  const getWorkloads = () => (workloads ??= listTrialWorkloads(trial, findings));
  const listBundled = () => getWorkloads().filter(({ isCustom }) => !isCustom);
  // Registers with keys get a closer look, at the responses of nodes that refuse.
  const isRegister = ({ visibility }: TrialWorkload) =>
    trial.hasKeys && visibility.update === 'write';
  // Many systems apply their log only after an election and a new write.
  const afterRestart = trial.hasKeys ? () => waitForFirstWrite(trial) : undefined;
  const operations = ['sending each operation', () => tryOperations(trial, serving)] as const;
  const custom = [
    'running your workloads with one client',
    () => tryCustomWorkloads(trial, serving),
  ] as const;
  const parts = [
    // A custom workload needs the initial state, and its restart may move the leader.
    ...(trial.hasKeys ? [operations, custom] : [custom, operations]),
    ['reading and writing through the other nodes', () => tryOtherNodes(trial, serving)],
    [
      'updating through each node',
      () =>
        tryPropagation(
          trial,
          getWorkloads().filter((each) => !isRegister(each)),
        ),
    ],
    ['cutting the links', () => tryLinks(trial)],
    ['killing a node', () => tryDeadNode(trial, serving)],
    [
      'killing all nodes, and starting them again',
      () => tryRestart(trial, listBundled(), afterRestart),
    ],
    ['reading the logs', () => tryNodeHealth(trial, startNs)],
  ] as const;
  for (const [doing, work] of parts) {
    trial.signal?.throwIfAborted();
    onProgress?.(doing);
    findings.push(...(await work()));
  }
  return findings;
}

function startCluster(
  request: ClusterTrial,
  onLog: NonNullable<WorldOptions['onLog']>,
): Promise<Cluster> {
  const { system, world, nodes, settings, workDir, signal, onProgress } = request;
  return world.start({
    runId: createRunId('try', system.name),
    owner: ownerMark(),
    keep: false,
    nodes: nodeIds(nodes),
    system,
    settings,
    linkFaults: nodes > 1 && whyFaultUnsupported(system, 'partition', world.name) === null,
    workDir,
    signal,
    onLog,
    onServiceLog: (name, log) => onLog(labelService(name), log),
    onWarning: (message) => request.onNote?.(`warning: ${message}`),
    ...(onProgress === undefined ? {} : { onProgress }),
  });
}

function createTrial(request: ClusterTrial, cluster: Cluster): Trial {
  const { system, world, settings, timeoutMs, signal } = request;
  const highKey = createKeySource(cluster, randomInt(highKeys.min, highKeys.max));
  return {
    system,
    cluster,
    clientNodes: listClientNodes(system, cluster.nodes),
    usesProxies: cluster.facts.network === 'proxies',
    clock: clockOf(world),
    settings,
    timeoutMs,
    ...describeGuarantees(system, settings),
    signal,
    whyUnsupported: (fault) =>
      whyFaultUnsupported(system, fault, world.name) ??
      (fault === 'kill' ? cluster.restartObstacle : null) ??
      null,
    freshKey: highKey,
    highKey,
    hasKeys: true,
    readsAbsentKeys: true,
    async amend(change) {
      const changes = [...request.changes, change];
      using _timer = keepTimeRunning(world);
      const changed = await loadChanged(system, changes);
      if (changed === null) return null;
      changed.driver.adoptCluster?.(cluster.nodes, system.driver.listKnownNodes?.() ?? []);
      const amended = createTrial({ ...request, system: changed, changes }, cluster);
      return { ...amended, readsAbsentKeys: this.readsAbsentKeys };
    },
  };
}

/** Reads what the system file says about its guarantees, so that no check demands more than a run. */
function describeGuarantees(
  system: System,
  settings: Settings,
): Pick<Trial, 'allowsStaleReads' | 'hasConvergentCounters' | 'maxLagMs'> {
  const { checkerOptions, startTimeoutMs = 0 } = system.traits ?? {};
  const getOptions = (workload: string) => checkerOptions?.({ workload, settings }) ?? {};
  const declared = listSupportedWorkloads(system).map(({ name }) => getOptions(name));
  const deadlinesMs = declared.flatMap(({ settle }) =>
    settle === undefined ? [] : parseDuration(String(settle), '`settle` of `checkerOptions`'),
  );
  return {
    allowsStaleReads: declared.some(({ staleReads }) => staleReads === 'allow'),
    hasConvergentCounters: getOptions('counter').staleReads === 'allow',
    maxLagMs: Math.max(defaultSettleMs, startTimeoutMs, ...deadlinesMs),
  };
}

function createKeySource({ keyPrefix }: Cluster, firstKey: number): Trial['freshKey'] {
  let next = firstKey;
  return () => (keyPrefix === undefined ? next++ : `${keyPrefix}${next++}`);
}

/** A simulation without a pending event ends, which it must not while dtest waits for a real file. */
function keepTimeRunning({ time }: World): Disposable {
  let cancel: (() => void) | undefined;
  const tick = (): void => void (cancel = time?.clock.after(0.01, tick));
  tick();
  return { [Symbol.dispose]: () => cancel?.() };
}

function clockOf({ time }: World): Trial['clock'] {
  return time?.clock ?? realClock;
}

async function runSetup(
  { system, cluster, settings, signal }: Trial,
  onProgress: ClusterTrial['onProgress'],
): Promise<string | null> {
  try {
    await system.driver.setup?.(cluster.nodes, undefined, { settings, signal, onProgress });
    return null;
  } catch (error) {
    signal?.throwIfAborted();
    return messageOf(error);
  }
}

async function describeLeader(trial: Trial): Promise<string> {
  const [first] = await sortLeaderFirst(trial);
  const status =
    first === undefined ? null : await trial.system.driver.inspect(first).catch(() => null);
  return status?.role === 'leader' ? `; ${status.id} leads` : '';
}

function toLogLines(log: string): readonly string[] {
  return log.trim() === '' ? [] : summarizeLog(log).split('\n');
}

/** A service may be called like a node. */
function labelService(name: string): string {
  return `the service ${name}`;
}

async function readLogTails({ nodes, services = [] }: Cluster): Promise<TriedCluster['logs']> {
  const sources = [
    ...nodes.map((node) => [node.id, node] as const),
    ...services.map((service) => [labelService(service.name), service] as const),
  ];
  const logs = sources.map(async ([name, source]) => {
    const log = await source.logs().catch(() => '');
    return [name, toLogLines(log)] as const;
  });
  return Object.fromEntries(await Promise.all(logs));
}
