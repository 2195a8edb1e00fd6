import { historyOf } from '../../core/history/history.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import { ClientGate } from '../clients/client-gate.ts';
import { defaultElectionMs } from '../../core/simulation/environment.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { blocksPeers } from '../../core/faults/fault-evidence.ts';
import { FreshReads } from '../clients/fresh-reads.ts';
import { EchoReads } from '../clients/echo-reads.ts';
import type { WorkSource } from '../clients/workers.ts';
import { QuorumProgress } from '../faults/quorum-progress.ts';
import { listReads } from '../clients/operation-kinds.ts';
import type { RunContext } from '../run-context.ts';
import { mustKeepDataOnDisk } from './stored-data.ts';
import { steersElections } from '../../core/faults/nemesis.ts';

/** Creates the access to the run that ambushes on elections need, if the plan has any. */
export function createRunControl(
  context: RunContext,
  signal: AbortSignal,
): (RunControl & { readonly clients: ClientGate; readonly progress: QuorumProgress }) | undefined {
  const { test, cluster, observer, workers, recorder } = context;
  const { plan, clock, system, workload, world, nemeses } = test;
  const isSimulated = world.time !== undefined;
  const isNeeded = plan.faults.some(({ kind, variant }) => {
    const nemesis = nemeses.get(kind);
    return nemesis !== undefined && steersElections(nemesis, variant, cluster);
  });
  if (!isNeeded) return undefined;
  const progress = new QuorumProgress(context, signal);
  return {
    signal,
    progress,
    electionMs: plan.electionMs,
    admitAct: world.time?.admitAct,
    clients: new ClientGate({
      clock,
      nowNs: recorder.nowNs,
      signal,
      onlyObserves: isSimulated && plan.operations !== undefined,
      concurrency: plan.concurrency,
      reads: listReads(workload.reads),
      nodeOf: (worker) => workers.nodeOf(worker),
      findRead: (update) => workload.finalReads?.(plan, historyOf(update))[0]?.op,
    }),
    async inspect(id) {
      const node = cluster.nodes.find((each) => each.id === id);
      return node === undefined ? null : observer.ask(node).catch(() => null);
    },
    // A report is evidence only if the node repeats it.
    recordStatus: () =>
      void observer
        .look()
        .then(() => observer.look())
        .catch(() => undefined),
    mayRestartMajority: async () =>
      system.traits.fullRestart &&
      cluster.restartObstacle === undefined &&
      (await mustKeepDataOnDisk({ test, cluster })),
    waitForProgress: (cut, over) => progress.wait(cut, over),
  };
}

/** Adds the echo reads of a plan to a source. Listed operations include them already. */
export function addEchoReads({ test, workers }: RunContext, source: WorkSource): WorkSource {
  const { plan, workload } = test;
  if (plan.echoClients === undefined || plan.operations !== undefined) return source;
  return new EchoReads(source, {
    concurrency: plan.concurrency,
    echoClients: plan.echoClients,
    electionMs: plan.electionMs ?? defaultElectionMs,
    reads: listReads(workload.reads),
    nodeOf: (worker) => workers.nodeOf(worker),
    findRead: (update) => workload.finalReads?.(plan, historyOf(update))[0]?.op,
  });
}

/** Creates the fresh reads of a run with partitions on real nodes, whose clients are each bound to one node. */
export function createFreshReads(
  { test, workers, recorder }: RunContext,
  source: WorkSource,
  isDue: () => boolean,
): FreshReads | undefined {
  const { plan, workload, system, clock, nemeses } = test;
  const isNeeded =
    getNodeKind(plan) === 'real' &&
    !system.traits.asksAllNodes &&
    plan.faults.some(({ kind }) => blocksPeers(nemeses, kind));
  if (!isNeeded) return undefined;
  return new FreshReads(source, {
    clock,
    nowNs: recorder.nowNs,
    nodes: workers.nodes,
    reads: listReads(workload.reads),
    isDue,
    findRead: (update) => workload.finalReads?.(plan, historyOf(update))[0]?.op,
    send: (node, op) => workers.sendBeside(node, op, recorder),
  });
}
