/* Faults that remove pods through the Kubernetes API, as operators and node drains do. */
import type { FaultCluster, FaultNode } from '../core/faults/fault-cluster.ts';
import type { Fault, Nemesis } from '../core/faults/nemesis.ts';
import { type Tally, sumTallies } from '../core/cluster/real-node.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import {
  type NodeWith,
  allNodesHave,
  createProcessChoice,
  nodeVariants,
  rareVariants,
  requireNode,
  startNodes,
} from './targets.ts';

type Pod = NodeWith<'deletePod' | 'evictPod'>;

const evictionRetryMs = 1000;

const common = {
  variants: [...nodeVariants, ...rareVariants],
  selection: { isInAll: true, optInVariants: rareVariants, leaderVariant: 'leader' },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'evictPod')
      ? (cluster.deletionObstacle ?? null)
      : 'its nodes are not pods',
  // A removal takes up to a grace period, which `sustain` waits for without delaying other faults.
  inject: () => Promise.resolve({}),
  heal: ({ targets }, cluster) => startNodes(cluster, targets),
} satisfies Partial<Nemesis>;

/** Deletes pods. Their hooks and grace period apply, and they return with a new address. */
export const deletePod: Nemesis = {
  ...common,
  name: 'delete-pod',
  effects: { listClasses: () => ['restart'] },
  summary: 'deletes pods gracefully, which Kubernetes replaces at once',
  requires: { mechanisms: ['delete-pod'] },
  ...createProcessChoice('delete-pod', 'deleted'),
  sustain: (fault, cluster) =>
    tallyTargets(fault, cluster, async (node) => ({
      deletedPods: 1,
      ...(await waitForReplacement(node, await node.deletePod())),
    })),
};

/** Evicts pods. Like `kubectl drain`, it retries for as long as a disruption budget refuses. */
export const evict: Nemesis = {
  ...common,
  name: 'evict',
  effects: { listClasses: () => ['restart'] },
  summary: 'evicts pods as a node drain does, unless their PodDisruptionBudget refuses',
  requires: { mechanisms: ['evict-pod'] },
  ...createProcessChoice('evict', 'evicted'),
  sustain: (fault, cluster, time) =>
    tallyTargets(fault, cluster, async (node) => {
      let refusedEvictions = 0;
      do {
        const removal = await node.evictPod();
        if (removal !== null) {
          const replaced = await waitForReplacement(node, removal);
          return {
            evictedPods: 1,
            refusedPods: Math.min(1, refusedEvictions),
            refusedEvictions,
            ...(!removal.wasReady && refusedEvictions === 0 && { unreadyPods: 1 }),
            ...replaced,
          };
        }
        refusedEvictions++;
        await time.clock.sleep(evictionRetryMs, time.signal);
      } while (!time.signal.aborted);
      return { evictedPods: 0, refusedPods: 1, refusedEvictions };
    }),
};

async function tallyTargets(
  { targets }: Fault,
  cluster: FaultCluster,
  act: (node: Pod) => Promise<Tally>,
): Promise<Tally> {
  const nodes = targets.map((id) => requireNode(cluster, id, 'deletePod', 'evictPod'));
  return sumTallies(await settleAll(nodes.map(act)));
}

async function waitForReplacement(
  node: FaultNode,
  removal: Awaited<ReturnType<Pod['deletePod']>>,
): Promise<Tally> {
  const isGraceful = await removal.waitForExit();
  await node.start();
  return { killedAfterGracePeriod: isGraceful ? 0 : 1 };
}
