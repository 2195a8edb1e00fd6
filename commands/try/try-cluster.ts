import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { messageOf } from '../../core/failure.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { assertUpdatesHaveKeys } from '../../runner/clients/unused-keys.ts';
import { waitUntilReady } from '../../runner/phases/prepare-cluster.ts';
import { type Session, openSession } from '../../runner/session.ts';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { planSession } from '../../plan/session-plan.ts';
import { listSupportedWorkloads, resolveParts } from '../../plan/registry/parts.ts';
import { whyFaultUnsupported } from '../../plan/worlds/compatibility.ts';
import { calibrate } from './calibrate.ts';
import { type ClusterTrial, clockOf, createKeySource, createTrial } from './create-trial.ts';
import { tryLinks } from './cut-links.ts';
import { tryDeadNode } from './dead-node.ts';
import type { TryCheck } from './try-check.ts';
import { waitForFirstWrite } from './first-write.ts';
import {
  type Hypothesis,
  type Milestone,
  suspectLayout,
  suspectStartOrder,
  suspectState,
} from './hypotheses.ts';
import { tryCustomWorkloads } from './custom-workloads.ts';
import { isReplicated, isUnreplicated, tryOtherNodes } from './other-nodes.ts';
import { waitForDeclaredPorts } from './ports.ts';
import { tryPropagation } from './propagation.ts';
import { tryRestart } from './restart.ts';
import { type TrialWorkload, listTrialWorkloads, tryOperations } from './smoke-tests.ts';
import {
  adviseOnStartError,
  explainKeySearch,
  explainUnreadiness,
  mayHaveStartedEarly,
} from './start-problems.ts';
import { withdrawUnsafeProposals } from './stopped-cluster.ts';
import { DockerFailed } from '../shared/runs/local-fallback.ts';
import { createRunId } from '../shared/runs/run-id.ts';
import { type Trial, readMissing, sortLeaderFirst } from './trial.ts';
import { tryNodeHealth, tryNodeHealthAfterFaults } from './node-health.ts';

export interface TriedCluster {
  readonly findings: readonly TryCheck[];
  readonly logs: Readonly<Record<NodeId, readonly string[]>>;
  readonly milestones: readonly Milestone[];
  /** The edits that may solve its problems, in the order in which to try them. */
  readonly hypotheses: readonly Hypothesis[];
}

/** Starts a cluster, runs all applicable checks and stops it. */
export async function tryCluster(request: ClusterTrial): Promise<TriedCluster> {
  const { world, nodes, signal, onProgress } = request;
  const startedNs = clockOf(world).nowNs();
  const start = { did: `start ${nodes === 1 ? 'a node' : `${nodes} nodes`}`, expected: 'ready' };
  onProgress?.(`${start.did}, and wait for readiness`);
  let opened: Session;
  const earlyLogs: Record<NodeId, readonly string[]> = {};
  try {
    opened = await startCluster(request, (name, log) => {
      earlyLogs[name] = toLogLines(log);
      return Promise.resolve();
    });
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof DockerFailed) throw error;
    const came = messageOf(error);
    const finding = { ...start, came, result: 'wrong', next: adviseOnStartError(error) } as const;
    const hypotheses = mayHaveStartedEarly(error)
      ? suspectStartOrder(request, finding, 'writable')
      : [];
    return { findings: [finding], logs: earlyLogs, milestones: [], hypotheses };
  }
  await using session = opened;
  const trial = createTrial(request, session);
  const problem = await prepareCluster(trial, request);
  if (problem !== null)
    return await giveUp(request, trial, { ...start, result: 'wrong', ...problem });
  const afterMs = Math.round((trial.clock.nowNs() - startedNs) / 1e6);
  const came = `ready after ${afterMs} ms${await describeLeader(trial)}`;
  const ready: TryCheck = { ...start, came, result: 'good' };
  const tried = await tryReadyCluster(request, trial);
  return {
    ...tried,
    findings: [ready, ...tried.findings],
    milestones: ['ready', ...tried.milestones],
  };
}

async function tryReadyCluster(request: ClusterTrial, trial: Trial): Promise<TriedCluster> {
  const { onProgress } = request;
  const { cluster } = trial;
  // There is nothing to write.
  if (request.hasNoClient === true)
    return {
      findings: [],
      logs: await readLogTails(cluster),
      milestones: ['writable'],
      hypotheses: [],
    };
  const [leader] = await sortLeaderFirst(trial);
  const isKeyless = leader !== undefined && (await ignoresKeys(trial));
  for (const { name } of listSupportedWorkloads(trial.system)) {
    // A workload moves the keys that a range or a transaction has in its value.
    const { system, workload } = resolveParts(name, trial.system);
    assertUpdatesHaveKeys(system, cluster.world, workload);
  }
  if (isKeyless) {
    // Calibration needs an unused key.
    const checks = await runChecks({ ...trial, hasKeys: false }, leader, onProgress);
    const logs = await readLogTails(cluster);
    return { findings: checks, logs, ...assessChecks(request, checks) };
  }
  onProgress?.('waiting for the first successful write');
  const first = await waitForFirstWrite(trial);
  if ('problem' in first) return await giveUp(request, trial, first.problem);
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
  const { milestones, hypotheses } = assessChecks(request, rest);
  const aboutState = isUsable ? await suspectState(calibrated, first.serving) : [];
  const proposals = await withdrawUnsafeProposals(calibrated, first.serving, findings);
  // The remaining checks say nothing about the file if they ran with a line that was withdrawn.
  if (proposals.some((each, at) => each !== findings[at]))
    return {
      findings: proposals,
      logs,
      milestones: ['writable'],
      hypotheses: [],
    };
  return {
    findings: [...proposals, ...rest],
    logs,
    milestones,
    hypotheses: [...aboutState, ...hypotheses],
  };
}

async function giveUp(
  request: ClusterTrial,
  trial: Trial,
  finding: TryCheck,
): Promise<TriedCluster> {
  return {
    findings: [finding],
    logs: await readLogTails(trial.cluster),
    milestones: [],
    hypotheses: [
      ...(await suspectLayout(trial, finding)),
      ...suspectStartOrder(request, finding, 'writable'),
    ],
  };
}

/** Says what the checks of a cluster that accepts writes have shown about its file. */
function assessChecks(
  request: ClusterTrial,
  checks: readonly TryCheck[],
): Pick<TriedCluster, 'milestones' | 'hypotheses'> {
  const unreplicated = checks.find(isUnreplicated);
  return {
    milestones: checks.some(isReplicated) ? ['writable', 'replicated'] : ['writable'],
    hypotheses:
      unreplicated === undefined ? [] : suspectStartOrder(request, unreplicated, 'replicated'),
  };
}

/** Runs `setup` and waits for the nodes. Resolves with null if they are ready. */
async function prepareCluster(
  trial: Trial,
  { world, onNote }: ClusterTrial,
): Promise<Pick<TryCheck, 'came' | 'next' | 'exchanges'> | null> {
  // A command of `setup` may be what makes a node open its port.
  const isSetupFirst = trial.system.launch.hasCommandPerNode;
  const reached: { isSetUp?: true; misplaced?: string | null } = {};
  const checkPorts = async (): Promise<void> => {
    reached.misplaced = await waitForDeclaredPorts(trial);
    if (reached.misplaced !== null) throw new Error(reached.misplaced);
  };
  try {
    if (!isSetupFirst) await checkPorts();
    await waitUntilReady(trial.session, {
      signal: trial.signal,
      onNote: world.time ? undefined : onNote,
      async onSetUp() {
        reached.isSetUp = true;
        if (isSetupFirst) await checkPorts();
      },
    });
    return null;
  } catch (error) {
    trial.signal?.throwIfAborted();
    const came = messageOf(error);
    if (came === reached.misplaced) return { came };
    if (reached.isSetUp !== true) return { came, next: adviseOnStartError(error) };
    return { came, ...(await explainUnreadiness(trial, error)) };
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
  const { session, system, timeoutMs } = calibrated;
  const watch = await session.watch();
  const keys = await session
    .findKeys({
      system,
      timeoutMs,
      workload: listSupportedWorkloads(system)[0],
    })
    .catch((error: unknown) => ({ error }));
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
  let unhealthy: readonly TryCheck[] = [];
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
    ['reading the logs', async () => (unhealthy = await tryNodeHealth(watch))],
    ['cutting the links', () => tryLinks(trial)],
    ['killing a node', () => tryDeadNode(trial, serving)],
    [
      'killing all nodes, and starting them again',
      () => tryRestart(trial, listBundled(), afterRestart),
    ],
    [
      'reading the logs',
      () => (unhealthy.length > 0 ? [] : tryNodeHealthAfterFaults(watch, trial)),
    ],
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
): Promise<Session> {
  const { system, world, nodes, settings, workDir, signal, onProgress, onNote } = request;
  const test = {
    system,
    world,
    plan: { ...planSession(system, request.flags, { world: world.name, settings }).plan, nodes },
    clock: clockOf(world),
    cluster: { runId: createRunId('try', system.name), owner: ownerMark(), keep: false, workDir },
  };
  const linkFaults = nodes > 1 && whyFaultUnsupported(system, 'partition', world.name) === null;
  const onServiceLog = (name: string, log: string) => onLog(labelService(name), log);
  return openSession(test, { linkFaults }, { signal, onProgress, onNote, onLog, onServiceLog });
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
