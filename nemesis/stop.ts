import type { Nemesis } from '../core/faults/nemesis.ts';
import { countRunning, tallyEvidence } from './tally.ts';
import {
  allNodesHave,
  createProcessChoice,
  nodeVariants,
  rareVariants,
  requireNode,
  startNodes,
} from './targets.ts';

/**
 * A graceful shutdown runs code that a kill never reaches: leader transfer, flushing and closing.
 */
export const stop: Nemesis = {
  name: 'stop',
  summary: 'shuts nodes down gracefully, and restarts them with their data intact',
  variants: [...nodeVariants, ...rareVariants],
  selection: {
    isInAll: true,
    optInVariants: rareVariants,
    leaderVariant: 'leader',
  },
  requires: {
    mechanisms: ['stop'],
  },
  effects: { holdsProcess: 'down' },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'stop')
      ? (cluster.restartObstacle ?? null)
      : `the ${cluster.world} world cannot stop nodes`,
  ...createProcessChoice('stop', 'stopped'),
  async inject({ targets }, cluster) {
    const nodes = targets.map((id) => requireNode(cluster, id, 'stop'));
    const running = await countRunning(nodes);
    const graceful = await Promise.all(nodes.map((node) => node.stop()));
    const killedNodes = graceful.filter((isGraceful) => !isGraceful).length;
    return tallyEvidence(cluster, { stoppedNodes: running - killedNodes, killedNodes });
  },
  heal: ({ targets }, cluster) => startNodes(cluster, targets),
};
