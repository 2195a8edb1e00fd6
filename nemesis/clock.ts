import type { Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { chooseAmount } from './intensity.ts';
import { countRunning, isReal, tallyEvidence } from './tally.ts';
import { allNodesHave, requireNode, listHealthyNodes } from './targets.ts';

/**
 * Skews monotonic clocks: they jump forward, as after a machine was suspended, or run at a
 * different rate. The amount is random, and ranges from what protocols must tolerate to what they
 * may assume never happens.
 */
export const clock: Nemesis = {
  name: 'clock',
  summary: 'makes the monotonic clock of a node jump forward, or run too fast or too slow',
  variants: ['jump', 'drift'],
  selection: { isInAll: true },
  requires: {
    mechanisms: ['set-clock'],
    prerequisites: 'a bundled algorithm, or the simulator',
    changes: 'clock',
  },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'jumpClock')
      ? null
      : 'only the monotonic clocks of bundled systems can be set; use wall-clock',
  choose(variant, context) {
    const healthy = listHealthyNodes(context);
    if (healthy.length === 0) return null;
    const target = context.rng.pick(healthy);
    const common = { kind: 'clock', variant, targets: [] };
    if (variant === 'jump') {
      const forwardMs = chooseAmount(context, [10, 100, 1000, 10_000]);
      return {
        ...common,
        summary: `monotonic clock of ${target} jumps ${forwardMs} ms ahead`,
        data: { target, forwardMs },
      };
    }
    const rate = context.rng.pick(rates[context.intensity ?? 'any']);
    return {
      ...common,
      summary: `monotonic clock of ${target} runs at ${rate} times its normal speed`,
      data: { target, rate },
    };
  },
  async inject({ data }, cluster) {
    const node = requireNode(cluster, data.target as NodeId, 'jumpClock', 'setClockRate');
    if (typeof data.forwardMs === 'number') await node.jumpClock(data.forwardMs);
    if (typeof data.rate === 'number') await node.setClockRate(data.rate);
    if (!isReal(cluster)) return data;
    return { ...data, ...tallyEvidence(cluster, { clocksSet: await countRunning([node]) }) };
  },
  async heal({ data }, cluster) {
    await requireNode(cluster, data.target as NodeId, 'setClockRate').setClockRate(1);
    return { rate: 1 };
  },
};

const rates = {
  any: [0.5, 0.9, 0.99, 1.01, 1.1, 2],
  low: [0.99, 1.01],
  medium: [0.9, 1.1],
  high: [0.5, 2],
};
