// The demands that a run did not make. A check asks only for what the system claims, so a missing
// declaration silently weakens it. Each check therefore records why it held back, at the moment at
// which it decides that, and the result says what would turn it on.
import type { Waiver } from '../core/verdict/waiver.ts';

/** Why a demand is not made, and what would change that. */
export type Exemption = Omit<Waiver, 'demand'>;

export const demands = {
  allNodesReturn: 'that every node returns after the faults',
  catchUp: 'that every replica catches up',
  dataOnOtherNodes: 'that the other replicas have the data when one node is stopped',
  serviceWithoutNode: 'that the cluster serves when one node is stopped',
  quorumProgress: 'that a connected majority serves while other nodes are cut off',
  failover: 'that a leader which is cut off is replaced',
  timelyFailover: 'that a leader which is cut off is replaced quickly',
} as const;

export class Waivers {
  readonly #all = new Map<string, Waiver>();

  add(name: keyof typeof demands, exemption: Exemption): void {
    this.#all.set(`${name} ${exemption.reason}`, { demand: demands[name], ...exemption });
  }

  list(): Waiver[] {
    return [...this.#all.values()];
  }
}
