import type { WorldName } from '../../core/cluster/cluster.ts';
import type { System } from '../../core/system/system.ts';
import { UsageError } from '../../core/failure.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';

/**
 * Returns the reason, as a clause, why a load balancer cannot be used with this system and world
 * (the environment that runs the nodes), or null if it can.
 */
export function whyNoLoadBalancer(system: System, world: WorldName): string | null {
  if (!worldTraits[world].hasRealProcesses)
    return 'the simulator has no sockets; use --world local or docker';
  if (!worldTraits[world].startsNodes)
    return 'it is an existing cluster, and its clients connect to its `addresses`';
  if (system.launch.exchange !== undefined)
    return 'its nodes have no ports that clients connect to';
  if (system.traits.asksAllNodes) return 'each of its clients connects to all nodes';
  return null;
}

export function assertLoadBalancerSupported(system: System, world: WorldName): void {
  const reason = whyNoLoadBalancer(system, world);
  if (reason === null) return;
  const subject = worldTraits[world].hasRealProcesses
    ? `the system "${system.name}"`
    : `--world ${world}`;
  throw new UsageError(`--via-balancer cannot be used with ${subject}: ${reason}`);
}
