import type { Administrable, Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { NodeStatus, System } from '../../core/system/system.ts';

/**
 * The delay between attempts, and the timeout of each. A slower change continues, and a later
 * attempt finds it done or in progress: the requests are idempotent.
 */
const pauseMs = 50;
const attemptMs = 150;

/** Adds membership changes and leader transfers to a cluster, if its system supports them. */
export function withAdministration(cluster: Cluster, system: System, clock: Clock): Cluster {
  const administer = system.driver.administer?.bind(system.driver);
  if (administer === undefined) return cluster;
  const administration: Administrable = {
    async administer(request, withinMs) {
      const endNs = clock.nowNs() + withinMs * 1e6;
      let isRefused = true;
      for (let attempt = 0; ; attempt++) {
        const node = await chooseNode(cluster, system, attempt);
        const leftMs = Math.max(1, Math.ceil((endNs - clock.nowNs()) / 1e6));
        const timeoutMs = Math.min(leftMs, attemptMs);
        const { kind, response } = await administer(node, request, { timeoutMs });
        isRefused &&= kind === 'refused';
        if (kind === 'done') return { done: true, isRefused, response };
        if (clock.nowNs() + pauseMs * 1e6 >= endNs) return { done: false, isRefused, response };
        await clock.sleep(pauseMs);
      }
    },
  };
  return { ...cluster, ...administration };
}

/**
 * Returns the leader of the highest term. If none is known, it tries each node in turn, since they
 * forward requests.
 */
async function chooseNode({ nodes }: Cluster, system: System, attempt: number): Promise<Node> {
  const asked = nodes.map((node) => system.driver.inspect(node).catch((): null => null));
  const statuses = await Promise.all(asked);
  let best: NodeStatus | null = null;
  for (const status of statuses) {
    if (status?.role === 'leader' && status.term >= (best?.term ?? 0)) best = status;
  }
  const leader = nodes.find(({ id }) => id === best?.id) ?? nodes[attempt % nodes.length];
  if (leader === undefined) throw new Error('expected a cluster with nodes, got none');
  return leader;
}
