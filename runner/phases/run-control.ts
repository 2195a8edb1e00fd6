import { historyOf } from '../../core/history/history.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import { ClientGate } from '../clients/client-gate.ts';
import { listReads } from '../clients/operation-kinds.ts';
import type { RunContext } from '../run-context.ts';
import { storesData } from './stored-data.ts';
import { steersElections } from '../../core/faults/nemesis.ts';

/** Creates the access to the run that ambushes on elections need, if the plan has any. */
export function createRunControl(
  { test, cluster, observer, workers, recorder }: RunContext,
  signal: AbortSignal,
): (RunControl & { readonly clients: ClientGate }) | undefined {
  const { plan, clock, system, workload, world, nemeses } = test;
  const isSimulated = world.time !== undefined;
  const isNeeded = plan.faults.some(({ kind, variant }) => {
    const nemesis = nemeses.get(kind);
    return nemesis !== undefined && steersElections(nemesis, variant, cluster);
  });
  if (!isNeeded) return undefined;
  return {
    signal,
    electionMs: plan.electionMs,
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
      system.traits?.fullRestart !== false &&
      cluster.restartObstacle === undefined &&
      (await storesData(cluster)),
  };
}
