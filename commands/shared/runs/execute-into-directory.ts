import { join } from 'node:path';
import type { HistoryEvent } from '../../../core/history/event.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Plan } from '../../../core/run/run.ts';
import { type ExecutionListener, executeTest } from '../../../runner/execute.ts';
import { noSink } from '../../../runner/recorder.ts';
import type { EventSink, Test } from '../../../runner/test.ts';
import type { Execution } from '../../../runner/execution.ts';
import { createNodeNamer } from '../../../reports/node-names.ts';
import { type Journal, openJournal } from '../../../results/journal.ts';
import {
  type RunDirectory,
  historyFile,
  statusSamplesFile,
  textArtifact,
  writeArtifacts,
} from '../../../results/run-directory.ts';
import type { TestRecord } from '../../../results/test-record.ts';
import { openWorkDirectory } from '../work-directory.ts';
import { createRunId } from './run-id.ts';
import { type TestRequest, createTest } from '../../../plan/create-test.ts';
import { followSimulation } from '../../../plan/follow-simulation.ts';
import { shiftLabels } from '../../../worlds/simulator/linux/node-log.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { createPageFile, stopAfterTermination } from '../../../results/page-file.ts';
import { tuneForLongHistory } from '../v8-flags.ts';

export interface RecordingRequest extends TestRequest {
  /** Called once the nodes have started, which may reveal further secrets. */
  readonly createRecord?: () => TestRecord;
}

/** After a termination, a long history may be read for this long. The summary needs the rest of the deadline. */
const checkingGraceMs = 5000;

/** Executes a test and writes its events to the run's directory as they happen. */
export async function executeIntoDirectory(
  directory: RunDirectory,
  request: RecordingRequest,
  listener: ExecutionListener,
): Promise<Execution> {
  const work = await openWorkDirectory(directory.path, request.world.name);
  await using ownCleanup = new AsyncDisposableStack();
  if (!request.keep) (request.cleanup ?? ownCleanup).use(work);
  const runId = createRunId(directory.name, directory.timestamp);
  const test = createTest(request, { runId, workDir: work.path });
  try {
    await using journal = await openJournal<HistoryEvent>(join(directory.path, historyFile), {
      createHeader: request.createRecord,
    });
    await using statusSamples = await openJournal<StatusSample>(
      join(directory.path, statusSamplesFile),
    );
    const pages = createPageFile(directory.path, tuneForLongHistory);
    const store = stopAfterTermination(pages, listener.signal, checkingGraceMs);
    const sink = { ...journal, paging: { store } };
    const execute = (own: ExecutionListener): Promise<Execution> =>
      request.world.time === undefined
        ? executeTest(test, sink, own)
        : executeInVirtualTime(test, { sink, directory }, own);
    let originMs: number | undefined;
    const execution = await execute({
      ...nameNodesIn(listener, request.plan),
      onSample(statusSample) {
        originMs ??= Date.now() - statusSample.timeNs / 1e6;
        recordSample(statusSamples, statusSample);
      },
      onLog: (node, log) => writeLog(directory, node, log),
      onServiceLog: (service, log) =>
        writeArtifacts(directory, [textArtifact(`services/${service}.log`, log)]),
    });
    if (originMs === undefined || request.world.time !== undefined) return execution;
    // It relates the times in the nodes' logs to the run's clock.
    const originAt = new Date(originMs).toISOString();
    return { ...execution, facts: { ...execution.facts, originAt } };
  } catch (error) {
    if (error instanceof Error && request.plan.roles !== undefined) {
      error.message = createNodeNamer(request.plan)(error.message);
    }
    throw error;
  }
}

/** Returns a listener whose messages call nodes by their names. */
function nameNodesIn(listener: ExecutionListener, plan: Plan): ExecutionListener {
  const { onNote, onProgress } = listener;
  const nameNodes = createNodeNamer(plan);
  return {
    ...listener,
    ...(onNote && { onNote: (line) => onNote(nameNodes(line)) }),
    ...(onProgress && {
      onProgress: ({ faults, leader, leaders, message, ...rest }) =>
        onProgress({
          ...rest,
          faults: faults.map(nameNodes),
          ...(leader === undefined ? {} : { leader: nameNodes(leader) }),
          ...(leaders === undefined ? {} : { leaders: leaders.map(nameNodes) }),
          ...(message === undefined ? {} : { message: nameNodes(message) }),
        }),
    }),
  };
}

/**
 * Virtual time cannot wait for real I/O. The journal therefore writes events at its own pace, and logs stay
 * in memory until the run finishes or fails. If the process dies, a program leaves the end of its logs.
 */
async function executeInVirtualTime(
  test: Test,
  { sink, directory }: { sink: EventSink; directory: RunDirectory },
  listener: ExecutionListener,
): Promise<Execution> {
  const { time } = test.world;
  if (time === undefined) throw new Error('expected a world with virtual time');
  const logs = new Map<NodeId, string>();
  let clientLog: string | undefined;
  /** When the run's clock read 0, on that of the nodes' logs. */
  let originNs: number | undefined;
  const append = (event: HistoryEvent): void => {
    originNs ??= time.clock.nowNs() - event.timeNs;
    sink.append(event);
  };
  const keepLog = (node: NodeId, log: string): Promise<void> => {
    logs.set(node, log);
    return Promise.resolve();
  };
  try {
    using follower =
      getNodeKind(test.plan) === 'program' ? followSimulation(directory.path) : undefined;
    const { onNodes, realTimers } = follower ?? {};
    const onClientLog = (log: string): void => void (clientLog = log);
    const own = { ...listener, onNodes, realTimers, onLog: keepLog, onClientLog };
    const virtualSink = { ...noSink, append, paging: sink.paging };
    const execution = await time.run(() => executeTest(test, virtualSink, own));
    // A run that fails to start has no events, and states its origin itself.
    if (typeof execution.facts.originNs === 'number') ({ originNs } = execution.facts);
    return originNs === undefined || getNodeKind(test.plan) !== 'program'
      ? execution
      : { ...execution, facts: { ...execution.facts, originNs } };
  } finally {
    await sink.flush();
    const shift = (log: string): string =>
      originNs === undefined ? log : shiftLabels(log, originNs);
    for (const [node, log] of logs) await listener.onLog?.(node, shift(log));
    if (clientLog !== undefined)
      await writeArtifacts(directory, [textArtifact('client.log', shift(clientLog))]);
  }
}

function recordSample(statusSamples: Journal<StatusSample>, statusSample: StatusSample): void {
  try {
    statusSamples.append(statusSample);
  } catch {
    // If the disk is full, writing the history fails and stops the run.
  }
}

function writeLog(directory: RunDirectory, node: NodeId, log: string): Promise<void> {
  return writeArtifacts(directory, [textArtifact(`nodes/${node}/node.log`, log)]);
}
