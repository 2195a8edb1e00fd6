import {
  type ImpairableNetwork,
  type Network,
  assertSupportedImpairments,
} from '../../core/cluster/cluster.ts';
import type { Ambushes } from './ambush/ambushes.ts';
import { type Links, endings } from './links.ts';

const supportedImpairments = [
  'loss',
  'duplication',
  'slowMs',
  'backlog',
  'afterMs',
  ...endings,
] as const;

/** Lets faults cut and impair the simulated links. */
export function createNetworkControl(
  network: Links,
  nodes: number,
  ambushes?: Ambushes,
): Network & ImpairableNetwork {
  const probes = nodes * (nodes - 1);
  return {
    apply({ cut }) {
      network.cut(cut);
      return Promise.resolve({ appliedMs: 0, verifiedMs: 0, probes, mechanism: 'simulated' });
    },
    impair(wanted) {
      assertSupportedImpairments(wanted, supportedImpairments, 'the simulator does not know it');
      network.impair(wanted);
      return Promise.resolve(undefined);
    },
    dropped: () =>
      Promise.resolve(
        network.counts.cut + network.counts.lost + (ambushes?.isolated.stopped() ?? 0),
      ),
  };
}
