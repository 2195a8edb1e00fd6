import { hasNames } from '../core/cluster/real-node.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { countRunning, isReal, tallyEvidence } from './tally.ts';
import { createProcessChoice, getNode, nodeVariants, rareVariants } from './targets.ts';

/** Kills nodes with SIGKILL, and restarts them on the same data on heal. Synced data survives. */
export const kill: Nemesis = {
  name: 'kill',
  summary: 'kills nodes with SIGKILL and restarts them with their data intact',
  variants: [...nodeVariants, ...rareVariants],
  selection: {
    isInAll: true,
    optInVariants: rareVariants,
    interruptsUpdates: 'ends',
    leaderVariant: 'leader',
    minorityVariants: [...nodeVariants, 'follower'],
  },
  evidence: { restartsWith: 'intact' },
  requires: {
    withdrawsNames: true,
    mechanisms: ['kill'],
  },
  effects: { holdsProcess: 'down' },
  unsupportedReason: ({ restartObstacle }) => restartObstacle ?? null,
  preflight: (_cluster, _variant, { tryMechanism }) => tryMechanism('kill'),
  ...createProcessChoice('kill', 'killed'),
  async inject({ targets }, cluster) {
    const nodes = targets.map((id) => getNode(cluster, id));
    const killedNodes = isReal(cluster) ? await countRunning(nodes) : 0;
    await Promise.all(nodes.map((node) => node.kill()));
    for (const node of nodes) {
      if (await node.isRunning()) throw new Error(`expected ${node.id} to be dead, but it runs`);
    }
    let nodesWithoutNames = 0;
    for (const node of nodes.filter(hasNames))
      if (await node.mayWithdrawNames()) nodesWithoutNames++;
    const tally = { killedNodes, ...(nodesWithoutNames > 0 && { nodesWithoutNames }) };
    return { dead: targets, ...tallyEvidence(cluster, tally) };
  },
  async heal({ targets }, cluster) {
    const nodes = targets.map((id) => getNode(cluster, id));
    // Nodes that return together must find each other.
    for (const node of nodes.filter(hasNames)) await node.restoreNames();
    await Promise.all(nodes.map((node) => node.start()));
    // A real node may refuse to start while another fault is active, and is then started again.
    for (const node of isReal(cluster) ? [] : nodes) {
      if (!(await node.isRunning())) throw new Error(`expected ${node.id} to run, but it is dead`);
    }
    return { running: targets };
  },
};
