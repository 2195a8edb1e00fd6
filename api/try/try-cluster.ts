import type { Cluster } from '../../core/cluster.ts';
import { type NodeId, nodeIds } from '../../core/node-id.ts';
import { listClientNodes } from '../../core/roles.ts';
import type { Settings } from '../../core/settings.ts';
import type { System, World } from '../../core/system.ts';
import { messageOf } from '../failure.ts';
import { findUnusedKeys } from '../../runner/clients/unused-keys.ts';
import { ownerMark } from '../owner.ts';
import { listSupportedWorkloads } from '../registry/parts.ts';
import { realClock } from '../real-clock.ts';
import { whyFaultUnsupported } from '../worlds/compatibility.ts';
import { tryLinks } from './cut-links.ts';
import { tryDeadNode } from './dead-node.ts';
import type { Finding } from './finding.ts';
import { waitForFirstWrite } from './first-write.ts';
import { tryOperations } from './operations.ts';
import { tryCustomWorkloads } from './custom-workloads.ts';
import { tryOtherNodes } from './other-nodes.ts';
import { tryRestart } from './restart.ts';
import { adviseOnStartError, explainUnreadiness, explainUsedKeys } from './start-problems.ts';
import { createRunId } from '../run/run-id.ts';
import { type Trial, sortLeaderFirst, whyNotReady } from './trial.ts';

export interface ClusterTrial {
  readonly system: System;
  readonly world: World;
  readonly nodes: number;
  readonly settings: Settings;
  readonly timeoutMs: number;
  /** An existing directory for the nodes' data. */
  readonly workDir: string;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((doing: string) => void) | undefined;
}

export interface TriedCluster {
  readonly findings: readonly Finding[];
  readonly logs: Readonly<Record<NodeId, readonly string[]>>;
}

/** Starts a cluster, runs all applicable checks and stops it. */
export async function tryCluster(request: ClusterTrial): Promise<TriedCluster> {
  const { system, world, nodes, signal, onProgress } = request;
  const startedNs = clockOf(world).nowNs();
  const did = `start ${nodes === 1 ? 'a node' : `${nodes} nodes`}`;
  const expected = 'ready';
  onProgress?.(`${did}, and wait until they are ready`);
  let started: Cluster;
  try {
    started = await startCluster(request);
  } catch (error) {
    signal?.throwIfAborted();
    const finding = {
      did,
      expected,
      came: messageOf(error),
      result: 'wrong',
      next: adviseOnStartError(messageOf(error)),
    } as const;
    return { findings: [finding], logs: {} };
  }
  await using cluster = started;
  await using _system = { [Symbol.asyncDispose]: async () => system.driver.close?.() };
  const fresh = createTrial(request, cluster, 0);
  const setupError = await runSetup(fresh, onProgress);
  const obstacle = setupError ?? (await whyNotReady(fresh));
  if (obstacle !== null) {
    const advice =
      setupError === null
        ? await explainUnreadiness(fresh, obstacle)
        : { next: 'see `setup`, and the logs of the nodes' };
    const finding = { did, expected, came: obstacle, result: 'wrong', ...advice } as const;
    return { findings: [finding], logs: await readLogTails(cluster) };
  }
  const afterMs = Math.round((fresh.clock.nowNs() - startedNs) / 1e6);

  const came = `ready after ${afterMs} ms${await describeLeader(fresh)}`;
  const findings: Finding[] = [{ did, expected, came, result: 'good' }];
  const keys = await findUnusedKeys(fresh).catch((): null => null);
  if (keys === null) {
    return {
      findings: [...findings, await explainUsedKeys(fresh)],
      logs: await readLogTails(cluster),
    };
  }
  const trial = createTrial(request, cluster, keys.firstKey);
  onProgress?.('waiting for the first successful write');
  const first = await waitForFirstWrite(trial);
  if ('problem' in first)
    return { findings: [...findings, first.problem], logs: await readLogTails(cluster) };
  const { serving } = first;
  const parts = [
    ['sending each operation', () => tryOperations(trial, serving)],
    ['running your workloads with one client', () => tryCustomWorkloads(trial, serving)],
    ['reading and writing through the other nodes', () => tryOtherNodes(trial, serving)],
    ['cutting the links', () => tryLinks(trial)],
    ['killing a node', () => tryDeadNode(trial, serving)],
    ['killing all nodes, and starting them again', () => tryRestart(trial)],
  ] as const;
  for (const [doing, work] of parts) {
    signal?.throwIfAborted();
    onProgress?.(doing);
    findings.push(...(await work()));
  }
  return { findings, logs: await readLogTails(cluster) };
}

function startCluster(request: ClusterTrial): Promise<Cluster> {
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
    ...(onProgress === undefined ? {} : { onProgress }),
  });
}

function createTrial(request: ClusterTrial, cluster: Cluster, firstKey: number): Trial {
  const { system, world, settings, timeoutMs, signal } = request;
  let keys = firstKey;
  const { keyPrefix } = cluster;
  return {
    system,
    cluster,
    clientNodes: listClientNodes(system, cluster.nodes),
    usesProxies: cluster.facts.network === 'proxies',
    clock: clockOf(world),
    settings,
    timeoutMs,
    allowsStaleReads: listSupportedWorkloads(system).some(
      ({ name }) =>
        system.traits?.checkerOptions?.({ workload: name, settings })?.staleReads === 'allow',
    ),
    signal,
    obstacleTo: (fault) =>
      whyFaultUnsupported(system, fault, world.name) ??
      (fault === 'kill' ? cluster.restartObstacle : null) ??
      null,
    freshKey: () => (keyPrefix === undefined ? keys++ : `${keyPrefix}${keys++}`),
  };
}

function clockOf({ time }: World): Trial['clock'] {
  return time?.clock ?? realClock;
}

async function runSetup(
  { system, cluster, signal }: Trial,
  onProgress: ClusterTrial['onProgress'],
): Promise<string | null> {
  try {
    await system.driver.setup?.(cluster.nodes, undefined, { signal, onProgress });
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

const logLines = 10;

async function readLogTails({ nodes }: Cluster): Promise<TriedCluster['logs']> {
  const logs = nodes.map(async (node) => {
    const log = await node.logs().catch(() => '');
    return [node.id, log.trimEnd().split('\n').slice(-logLines)] as const;
  });
  return Object.fromEntries(await Promise.all(logs));
}
