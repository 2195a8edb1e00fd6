import { getSimulatorLimits } from '../core/simulation/simulator-limits.ts';
import { type FailedStart, type Start, checkStart } from './phases/start-check.ts';
import type { EventSink, RunListener, Test } from './test.ts';
import { type Execution, collectFailedStart, collectUnfinished } from './execution.ts';
import { type StartedCluster, startCluster } from './phases/start-cluster.ts';
import { type Clients, connectClients } from './phases/connect-clients.ts';
import { startRecording } from './phases/recording.ts';
import { Termination, abandonAfterTermination } from '../core/concurrent/termination.ts';
import { getNodeKind } from '../core/cluster/world-traits.ts';
import { getProcedure } from './procedure.ts';

export interface ExecutionListener extends RunListener {
  /** Called with what was recorded before the cluster stops, also if the harness has failed. */
  readonly onRecorded?: ((execution: Execution) => void) | undefined;
}

/**
 * Executes a test: starts the cluster, checks the baseline, runs the workload under faults, heals
 * them, checks recovery, and stops the cluster. Rejects if the harness or its environment fails;
 * the events until then are in the sink, and nothing is left running.
 */
export async function executeTest(
  test: Test,
  sink: EventSink,
  listener: ExecutionListener,
): Promise<Execution> {
  await using cleanup = new AsyncDisposableStack();
  const started = await startCluster(test, getProcedure(test.workload).needs, listener, cleanup);
  let recorded: Execution | undefined;
  try {
    return await runPhases(started, sink, cleanup, (execution) => {
      recorded = execution;
      listener.onRecorded?.(execution);
    });
  } catch (error) {
    // A refusal ends all nodes, which makes any phase fail. The verdict names it.
    const { simulatorRefusal: notReady } = getSimulatorLimits(
      started.cluster.programs?.collectFacts(),
    );
    if (notReady === undefined) throw error;
    return recorded ?? collectFailedStart(started, { notReady, baseline: undefined, crashes: [] });
  }
}

/** A cluster to which clients can send the workload. */
export type ReadyCluster = StartedCluster & Clients & { readonly start: Start };

/** Takes started nodes through their setup and the baseline, and connects the clients. */
export async function makeReady(
  started: StartedCluster,
  cleanup: AsyncDisposableStack,
): Promise<ReadyCluster | FailedStart> {
  const start = await checkStart(started);
  if ('notReady' in start) return start;
  started.cluster.programs?.markReady();
  const clients = await connectClients(started, getProcedure(started.test.workload).needs, cleanup);
  return 'notReady' in clients ? { ...start, ...clients } : { ...started, ...clients, start };
}

async function runPhases(
  started: StartedCluster,
  sink: EventSink,
  cleanup: AsyncDisposableStack,
  onRecorded: (execution: Execution) => void,
): Promise<Execution> {
  const ready = await makeReady(started, cleanup);
  if ('notReady' in ready) return collectFailedStart(started, ready);

  const run = startRecording(ready, sink, cleanup);
  const { test, listener } = run;
  // A simulated second can take many real ones, and the seed repeats the run anyway.
  const graceMs = getNodeKind(test.plan) === 'real' ? terminationGraceMs : 0;
  try {
    const finished = await abandonAfterTermination(
      listener.signal,
      (signal) => test.clock.sleep(graceMs, signal),
      () => getProcedure(test.workload).perform(run),
    );
    const execution =
      finished instanceof Termination ? await collectUnfinished(run, finished.message) : finished;
    onRecorded(execution);
    return execution;
  } catch (error) {
    // If this fails too, the first error is the one to report.
    await collectUnfinished(run, 'ended by an error of the harness').then(
      onRecorded,
      () => undefined,
    );
    throw error;
  }
}

/** After SIGTERM, healing and the final reads get this long. The check needs the rest of the deadline. */
const terminationGraceMs = 2500;
