import {
  type AmbushVariant,
  type Ambushable,
  ambushVariants,
  isAmbushable,
} from '../core/ambush.ts';
import type { FaultCluster } from '../core/fault-cluster.ts';
import type { Nemesis } from '../core/nemesis.ts';

/**
 * State-triggered faults, for windows that are too short for a randomly timed fault to hit. It
 * reserves no nodes, so that other faults can continue and drive nodes into those states.
 */
export const ambush: Nemesis = {
  name: 'ambush',
  summary:
    'cuts the power or the links of a node when it reaches a rare state: a file rename, a leader transfer, a vote or an election win',
  variants: ambushVariants,
  selection: {
    isStateTriggered: true,
    electionVariants: ['new-leader', 'second-election', 'hung-disk', 'bare-majority'],
  },
  requires: { mechanisms: { sim: 'a hook on every step of the nodes' } },
  unsupportedReason: (cluster) =>
    isAmbushable(cluster)
      ? null
      : `the ${cluster.world} world cannot inspect the internal state of nodes`,
  choose(variant, { rng }) {
    const data = { cutMs: rng.pick([200, 500, 1500]), holds: rng.float() < 0.5 };
    return {
      kind: 'ambush',
      variant,
      targets: [],
      summary: summaries[parseVariant(variant)],
      data,
    };
  },
  async inject({ variant, data }, cluster) {
    const shape = parseVariant(variant);
    await requireAmbushable(cluster).beginAmbush({
      shape,
      cutMs: Number(data.cutMs),
      holds: data.holds === true,
    });
    return {};
  },
  heal: async (_, cluster) => ({ struck: await requireAmbushable(cluster).endAmbush() }),
};

const summaries: Readonly<Record<AmbushVariant, string>> = {
  files: 'power fails where a file is created, truncated, renamed or removed',
  sync: 'power fails around the sync that follows a rare step',
  'cut-off': 'nodes are cut off as they take a rare step',
  'new-leader': 'each leader is cut off soon after it has won',
  'second-election': 'voters lose power after they have answered, and each winner is cut off',
  'hung-disk': 'the disks of candidates and leaders hang, and then their power fails',
  'bare-majority':
    'each leader has a bare majority for a moment, and the others get its messages much later',
};

function parseVariant(variant: string): AmbushVariant {
  const shape = ambushVariants.find((each) => each === variant);
  if (shape === undefined) throw new Error(`expected a variant of ambush, got ${variant}`);
  return shape;
}

function requireAmbushable(cluster: FaultCluster): Ambushable {
  if (isAmbushable(cluster)) return cluster;
  throw new Error(`expected a simulated cluster, got one in the ${cluster.world} world`);
}
