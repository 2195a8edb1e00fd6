import type { Node } from '../../core/cluster/cluster.ts';
import type { System } from '../../core/system/system.ts';
import { policies } from '../../bundled/protocols/balancer/pool.ts';
import type { OpenLoadBalancer } from '../../core/system/load-balancer.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { openLoadBalancer } from './load-balancer.ts';
import { balancerPrograms } from './programs.ts';

/** Resolves `--via-balancer`: a policy of the bundled load balancer, or an external program. */
export function chooseLoadBalancer(name: string, system: System): OpenLoadBalancer {
  const isHttp = system.traits.isHttp;
  const policy = policies.find((each) => each === name);
  if (policy === undefined) {
    const program = lookUp('load balancer', balancerPrograms, name);
    // Loaded lazily, because simulator threads do not need it.
    return async (nodes) =>
      (await import('./external-balancer.ts')).openExternalBalancer(program, { nodes, isHttp });
  }
  const isHealthy = async (node: Node): Promise<boolean> =>
    (await system.driver.inspect(node)).obstacle === undefined;
  return (nodes) => openLoadBalancer({ nodes, policy, isHealthy, isHttp });
}
