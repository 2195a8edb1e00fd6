import type { Node } from '../../core/cluster/cluster.ts';
import { updateHealth } from '../../bundled/protocols/balancer/health.ts';
import type { Backend, Pool } from '../../bundled/protocols/balancer/pool.ts';

export interface HealthCheckOptions {
  readonly pool: Pool;
  readonly nodes: readonly Node[];
  /** Whether a node can serve requests. */
  readonly isHealthy: (node: Node) => Promise<boolean>;
  /** Called when a backend fails its health checks, so that its connections can be closed. */
  readonly onDown: (backend: Backend) => void;
}

const checkEveryMs = 200;
const thresholds = { fall: 3, rise: 2 };

/**
 * Checks the health of every node periodically. An overdue check counts as failed and is not
 * repeated until it finishes.
 */
export function startHealthChecks({
  pool,
  nodes,
  isHealthy,
  onDown,
}: HealthCheckOptions): Disposable {
  const inFlight = new Set<Node>();
  const record = (backend: Backend, isUp: boolean): void => {
    const before = backend.health;
    backend.health = updateHealth(before, isUp, thresholds);
    if (before.isUp && !backend.health.isUp) onDown(backend);
  };
  const check = async (node: Node, backend: Backend): Promise<void> => {
    inFlight.add(node);
    const isUp = await isHealthy(node).catch(() => false);
    inFlight.delete(node);
    record(backend, isUp);
  };
  const timer = setInterval(() => {
    for (const backend of pool.backends) {
      const node = nodes.find(({ id }) => id === backend.id);
      if (node === undefined) continue;
      if (inFlight.has(node)) record(backend, false);
      else void check(node, backend);
    }
  }, checkEveryMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
