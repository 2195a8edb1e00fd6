import type { Node } from './cluster.ts';

/** Presents a load balancer to clients as a node. Faults never stop it. */
export function createBalancerNode(addresses: Node['addresses']): Node {
  const noop = (): Promise<void> => Promise.resolve();
  return {
    id: 'balancer',
    isBalancer: true,
    addresses,
    start: noop,
    kill: noop,
    isRunning: () => Promise.resolve(true),
    logs: () => Promise.resolve(''),
  };
}
