import type { Nemesis } from '../core/faults/nemesis.ts';
import { tallyEvidence } from './tally.ts';
import {
  allNodesHave,
  createProcessChoice,
  nodeVariants,
  rareVariants,
  requireNode,
} from './targets.ts';

/** Pauses nodes, as a long garbage collection or a suspended machine would. */
export const pause: Nemesis = {
  name: 'pause',
  summary: 'pauses the processes of nodes, and resumes them later',
  variants: [...nodeVariants, ...rareVariants],
  selection: {
    isInAll: true,
    optInVariants: rareVariants,
    interruptsUpdates: 'suspends',
    leaderVariant: 'leader',
    minorityVariants: [...nodeVariants, 'follower'],
  },
  requires: {
    mechanisms: ['pause'],
  },
  effects: { holdsProcess: 'paused' },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'pause') ? null : `the ${cluster.world} world cannot pause nodes`,
  preflight: (_cluster, _variant, { tryMechanism }) => tryMechanism('pause'),
  ...createProcessChoice('pause', 'paused'),
  async inject({ targets }, cluster) {
    await Promise.all(targets.map((id) => requireNode(cluster, id, 'pause').pause()));
    return { paused: targets, ...tallyEvidence(cluster, { pausedNodes: targets.length }) };
  },
  async heal({ targets }, cluster) {
    await Promise.all(targets.map((id) => requireNode(cluster, id, 'resume').resume()));
    return { resumed: targets };
  },
};
