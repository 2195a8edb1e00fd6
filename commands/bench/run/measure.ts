import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchCell, BenchRound } from '../../../core/run/bench.ts';
import type { Cluster } from '../../../core/cluster/cluster.ts';
import { listClientNodes } from '../../../core/system/roles.ts';
import { isFaultEvent } from '../../../core/history/event.ts';
import { collectFaultNeeds, isStreamFault } from '../../../core/faults/fault-needs.ts';
import { assertFaultsWork } from '../../../core/faults/preflight.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import { settleAll } from '../../../core/concurrent/settle-all.ts';
import type { NodeStatus, System } from '../../../core/system/system.ts';
import type { LoadOutput } from '../load/generator.ts';
import type { LoadJob } from '../load/job.ts';
import type { PlannedRound } from '../analysis/cells.ts';
import { type Statuses, computeOperationCosts } from '../analysis/node-costs.ts';
import { minWarmUpFraction } from '../analysis/warm-up.ts';
import { type FaultLoop, createFaultLoop } from '../../../runner/faults/fault-loop.ts';
import { listFaultWindows } from '../../../runner/faults/fault-windows.ts';
import { noSoleWriter } from '../../../runner/faults/sole-writer.ts';
import type { FaultLoopOptions } from '../../../runner/faults/loop-options.ts';
import { type Session, openSession } from '../../../runner/session.ts';
import { observe } from '../../../runner/observer.ts';
import { waitUntilReady } from '../../../runner/phases/prepare-cluster.ts';
import { type Recorder, createRecorder } from '../../../runner/recorder.ts';
import { createNodeNamer } from '../../../reports/node-names.ts';
import { writeJson } from '../../../results/run-directory.ts';
import { openWorkDirectory } from '../../shared/work-directory.ts';
import { ownerMark } from '../../../worlds/shared/owner.ts';
import { realClock } from '../../../worlds/shared/real-clock.ts';
import { faultsFile } from '../../../results/op-log/round-history.ts';
import { type RoundRecord, analyzeRound } from './analyze-round.ts';
import type { BenchContext } from './bench-state.ts';
import { listClientPlaces } from '../load/client-places.ts';
import { removeOwnDirectory } from '../../../core/host/files.ts';
import type { RoundFault } from './fault-choices.ts';
import { findWeakerGuarantee, planGuarantee } from './guarantee.ts';
import { placeLeader, watchNetwork } from './round-network.ts';
import { measureCpuUsage } from './server-cpu.ts';
import { needsIntegers } from './value-probe.ts';
import { createWriterProbe } from './writer-probe.ts';

/** The inputs of one round. Its `runId` is unique to its cluster. */
export interface MeasureContext extends BenchContext {
  readonly system: System;
  /** Round length, including the warm-up. */
  readonly roundMs: number;
  /** Whether the cell's earlier rounds used integers. Undefined before its first round. */
  readonly hasIntegerValues: boolean | undefined;
  /** Receives the world's warnings, and the problem and the last log lines while the start is slow. */
  readonly onSlowStart: ((line: string) => void) | undefined;
  /** Receives the cluster when it is ready. */
  readonly onReady: (cluster: Cluster) => Promise<void>;
}

/** Thrown when the user interrupts the benchmark. The current round is discarded. */
export class BenchInterruptedError extends Error {}

/**
 * Measures one round of one cell on a fresh cluster, so that rounds are independent: starts it,
 * preloads the keys, generates load and stops it. Rejects with `BenchInterruptedError` on Ctrl-C.
 */
export async function measureRound(
  { cell, round }: PlannedRound,
  fault: RoundFault | null,
  context: MeasureContext,
): Promise<BenchRound> {
  const { directory, system, world, progress, signal } = context;
  const startedAt = new Date().toISOString();
  await using work = await openWorkDirectory(directory, world.name);
  const journalDir = context.journal
    ? join(directory, 'rounds', roundDirectoryName(cell.id, round))
    : null;
  if (journalDir !== null) await mkdir(journalDir, { recursive: true });
  try {
    progress.stage('starting');
    const plan = {
      ...planGuarantee(system, context.request.test, {
        world: cell.world,
        settings: cell.settings,
      }),
      nodes: cell.nodes,
      seed: context.request.seed,
      ...(cell.geography && { geography: cell.geography }),
    };
    const place = { runId: context.runId, owner: ownerMark(), keep: false, workDir: work.path };
    const needs = {
      ...collectFaultNeeds([fault?.nemesis]),
      directClients: true,
      needsStreams: fault !== null && isStreamFault(fault.nemesis, fault.planned.variant),
    };
    const test = { system, world, plan, clock: realClock, cluster: place };
    await using session = await openSession(test, needs, { signal, onNote: context.onSlowStart });
    const { cluster } = session;
    assertFaultSupported(fault, cluster);
    await prepareCluster(session, context);
    await context.onReady(cluster);
    if (cell.geography !== undefined) await placeLeader(cluster, system);
    if (fault !== null) await assertFaultsWork([fault.planned], [fault.nemesis], cluster);
    const job = await createJob(session, { cell, round, journalDir }, context);
    const { hasIntegerValues = false } = job;
    const { nowNs, ...record } = await runLoad(session, { ...context, cell, job, fault });
    const nodes = listClientNodes(system, cluster.nodes);
    const weakerGuarantee = findWeakerGuarantee(plan, { system, job, nodes, nowNs, signal });
    progress.stage('judging');
    const isChecked = context.journal;
    const about = { system, cell, round, startedAt, isChecked, hasIntegerValues, signal };
    return await analyzeRound({ ...record, ...about, weakerGuarantee, timeoutMs: job.timeoutMs });
  } catch (error) {
    // Remove the partial journal, so that neither users nor `dtest check` mistake it for a complete
    // round.
    if (journalDir !== null) await removeOwnDirectory(journalDir);
    if (signal.aborted)
      throw new BenchInterruptedError('interrupted by the user', { cause: error });
    throw error;
  }
}

/** Sets the cluster up and waits until it is ready. It reports what a slow start is waiting for. */
async function prepareCluster(
  session: Session,
  { system, signal, onSlowStart }: MeasureContext,
): Promise<void> {
  const nameNodes = createNodeNamer({
    nodes: session.cluster.nodes.length,
    roles: system.traits.roles,
  });
  const onNote = (line: string): void => onSlowStart?.(nameNodes(line));
  await waitUntilReady(session, { signal, onNote });
}

/** Describes the load for the generator's threads, and pins the nodes. */
async function createJob(
  session: Session,
  { cell, round, journalDir }: PlannedRound & Pick<LoadJob, 'journalDir'>,
  context: MeasureContext,
): Promise<LoadJob> {
  const { system, pinner } = context;
  const { timeoutMs, seed } = context.request;
  const { nodes, keyPrefix } = session.cluster;
  const clientNodes = listClientNodes(system, nodes);
  const serving = clientNodes.map(({ id }) => id);
  const known = system.driver.listKnownNodes?.();
  // The probe for the type of values gets the first key, and the load the following ones.
  const count = 1 + cell.keys.count;
  const { firstKey } = await session.findKeys({ timeoutMs, count, concurrency: count });
  const hasIntegerValues =
    context.hasIntegerValues ??
    (system.file !== undefined &&
      (await needsIntegers(clientNodes, { ...context, keyPrefix, firstKey, cell, timeoutMs })));
  return {
    system: cell.system,
    ...(system.file === undefined ? {} : { systemFile: system.file.path }),
    settings: cell.settings,
    load: cell.load,
    mix: cell.mix,
    keys: cell.keys,
    valueBytes: cell.valueBytes,
    keyPrefix,
    firstKey: firstKey + 1,
    hasIntegerValues,
    timeoutMs,
    nodes: addressesOf(clientNodes),
    places: cell.geography && listClientPlaces(cell.geography, nodeIds(cell.nodes), serving),
    ...(known && { cluster: { nodes: addressesOf(nodes), known } }),
    seed: seed + round,
    cpus: await pinner.pin(nodes),
    journalDir,
  };
}

interface LoadContext extends MeasureContext {
  readonly cell: BenchCell;
  readonly job: LoadJob;
  readonly fault: RoundFault | null;
}

/** Delay between the preload and the first operation, so that all threads start together. */
const headStartMs = 50;

async function runLoad(
  session: Session,
  context: LoadContext,
): Promise<RoundRecord & Pick<Recorder, 'nowNs'>> {
  const { cluster } = session;
  const { system, cell, job, fault, generator, signal, roundMs, progress } = context;
  const recorder = createRecorder(
    { append: () => undefined, flush: () => Promise.resolve() },
    realClock,
    () => generator.moveTo(addressesOf(listClientNodes(system, cluster.nodes))),
  );
  // The generator's threads use the same epoch as the recorder.
  const epochNs = process.hrtime.bigint() - BigInt(Math.round(recorder.nowNs()));
  const stop = (): void => generator.stop();
  const ended = new AbortController();
  signal.addEventListener('abort', stop, { once: true });
  try {
    progress.stage('loading');
    const nodeWatch = await session.watch(recorder.nowNs);
    await generator.prepare(job, epochNs);
    const findWriter = await prepareWriterProbe(cluster, context);
    // The delay begins only now, because it would make the start and the preload slow.
    const watch = cell.geography && (await watchNetwork(cluster, cell.geography));
    const before = await sampleStatuses(cluster, system);
    signal.throwIfAborted();
    progress.stage('measuring');
    const fromNs = recorder.nowNs() + headStartMs * 1e6;
    const untilNs = fromNs + roundMs * 1e6;
    const work = generator.go(fromNs, untilNs);
    const measuringCpu = measureCpuUsage(cluster.nodes, {
      fromNs: fromNs + minWarmUpFraction * roundMs * 1e6,
      untilNs,
      nowNs: recorder.nowNs,
      signal: ended.signal,
    });
    const [generated] = await settleAll([
      withFault(work, { ...context, cluster, recorder, fromNs, findWriter }),
      Promise.resolve(watch?.probe(fault?.planned.atMs ?? roundMs, signal)),
    ]);
    signal.throwIfAborted();
    const cpuUsage = await measuringCpu;
    const after = await sampleStatuses(cluster, system);
    const costs = computeOperationCosts(before, after, countSuccesses(generated, fromNs));
    const events = [...recorder.history().events()].filter(isFaultEvent);
    if (events.length > 0 && job.journalDir !== null) {
      await writeJson(join(job.journalDir, faultsFile), events);
    }
    const findings = await nodeWatch.takeFindings({
      restarts: 'gives-up',
      nemeses: new Map(fault === null ? [] : [[fault.planned.kind, fault.nemesis]]),
      windows: listFaultWindows(recorder.history()),
    });
    const network = await watch?.summarize([before, after]);
    return {
      generated,
      network,
      costs,
      cpuUsage,
      events,
      findings,
      fromNs,
      roundMs,
      nowNs: recorder.nowNs,
    };
  } finally {
    ended.abort();
    signal.removeEventListener('abort', stop);
  }
}

/** If the fault needs a leader that the nodes do not name, makes sure before the load that one can be found. */
async function prepareWriterProbe(
  { nodes }: Cluster,
  { system, job, fault, generator }: LoadContext,
): Promise<FaultLoopOptions['findWriter']> {
  if (fault?.planned.needsLeader !== true || system.driver.reportsLeader !== false)
    return undefined;
  const findWriter = createWriterProbe(system, listClientNodes(system, nodes), job);
  if ((await findWriter()) !== undefined) return findWriter;
  generator.stop();
  const { kind, variant } = fault.planned;
  throw new Error(`the fault "${kind}:${variant}" is impossible: ${noSoleWriter}`);
}

interface FaultContext extends LoadContext, Pick<FaultLoopOptions, 'findWriter'> {
  readonly cluster: Cluster;
  readonly recorder: Recorder;
  readonly fromNs: number;
}

/**
 * Injects the fault while the load runs. Without a fault, the nodes are not polled during the
 * round.
 */
async function withFault(
  work: Promise<LoadOutput>,
  faultContext: FaultContext,
): Promise<LoadOutput> {
  const { cluster, system, fault, recorder, fromNs, signal, findWriter } = faultContext;
  if (fault === null) return work;
  const ended = new AbortController();
  await using observer = observe({
    cluster,
    system,
    clock: realClock,
    nowNs: recorder.nowNs,
    intervalMs: 150,
  });
  const planned = { ...fault.planned, atMs: fault.planned.atMs + fromNs / 1e6 };
  const faults: FaultLoop = createFaultLoop({
    faults: [planned],
    nemeses: new Map([[planned.kind, fault.nemesis]]),
    cluster,
    observer,
    clock: realClock,
    recorder,
    signal: AbortSignal.any([signal, ended.signal]),
    traits: system.traits,
    findWriter,
  });
  const injecting = faults.run();
  injecting.catch(() => ended.abort());
  try {
    return await work;
  } finally {
    ended.abort();
    await injecting;
  }
}

async function sampleStatuses({ nodes }: Cluster, system: System): Promise<Statuses> {
  const all = nodes.map(async (node): Promise<[string, NodeStatus | null]> => [
    node.id,
    await system.driver.inspect(node).catch(() => null),
  ]);
  return Object.fromEntries(await Promise.all(all));
}

function countSuccesses({ columns }: LoadOutput, fromNs: number): number {
  let ok = 0;
  for (let at = 0; at < columns.count; at++) {
    if (columns.phase[at] === 1 && (columns.callNs[at] ?? 0) >= fromNs) ok++;
  }
  return ok;
}

function assertFaultSupported(fault: RoundFault | null, cluster: Cluster): void {
  const unsupportedReason = fault?.nemesis.unsupportedReason(cluster) ?? null;
  if (unsupportedReason === null) return;
  throw new Error(
    `the fault "${fault?.nemesis.name ?? ''}" is not supported: ${unsupportedReason}`,
  );
}

function addressesOf(nodes: Cluster['nodes']): LoadJob['nodes'] {
  return nodes.map(({ id, addresses, workspace }) => ({
    id,
    addresses: { ...addresses },
    workspace,
  }));
}

/**
 * Returns the directory name of a benchmark round: `raft-n3-c64-r0.5-v16-2` for round 2 of `raft n3
 * c64 r0.5 v16`.
 */
export function roundDirectoryName(cell: string, round: number): string {
  return `${cell.replaceAll(/[^\w.=-]+/g, '-')}-${round}`;
}
