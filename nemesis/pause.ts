import { type Node, type Pausable, isPausable } from '../core/cluster.ts';
import type { Cluster } from '../core/cluster.ts';
import type { NodeId } from '../core/node-id.ts';
import type { Nemesis } from '../core/nemesis.ts';
import { tryMechanism } from '../core/preflight.ts';
import { tallyEvidence } from './tally.ts';
import { getNode, nodeVariants, chooseProcessFault, rareVariants } from './targets.ts';

/** Pauses nodes, as a long garbage collection or a suspended machine would. */
export const pause: Nemesis = {
  name: 'pause',
  summary: 'pauses the processes of nodes, and resumes them later',
  variants: [...nodeVariants, ...rareVariants],
  selection: {
    optInVariants: rareVariants,
    leaderVariant: 'leader',
    minorityVariants: [...nodeVariants, 'follower'],
  },
  requires: {
    mechanisms: {
      sim: 'suspending the simulated process',
      local: 'SIGSTOP and SIGCONT',
      docker: '`docker pause`',
      kubernetes: 'SIGSTOP and SIGCONT',
      there: 'your `pause` and `resume` hooks',
    },
  },
  unsupportedReason: (cluster) =>
    cluster.nodes.every(isPausable) ? null : `the ${cluster.world} world cannot pause nodes`,
  preflight: (cluster) => tryMechanism(cluster, 'pause'),
  choose: (variant, context) =>
    chooseProcessFault({ kind: 'pause', variant, done: 'paused' }, context),
  async inject({ targets }, cluster) {
    await Promise.all(requirePausable(cluster, targets).map((node) => node.pause()));
    return { paused: targets, ...tallyEvidence(cluster, { pausedNodes: targets.length }) };
  },
  async heal({ targets }, cluster) {
    await Promise.all(requirePausable(cluster, targets).map((node) => node.resume()));
    return { resumed: targets };
  },
};

function requirePausable(cluster: Cluster, targets: readonly NodeId[]): (Node & Pausable)[] {
  return targets.map((id) => {
    const node = getNode(cluster, id);
    if (!isPausable(node)) throw new Error(`expected ${id} to be pausable, it is not`);
    return node;
  });
}
