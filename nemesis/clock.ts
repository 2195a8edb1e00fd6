import type { Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { chooseAmount } from './intensity.ts';
import { countRunning, isReal, tallyEvidence } from './tally.ts';
import { type FaultParameters, allNodesHave, listHealthyNodes, requireNode } from './targets.ts';

type ClockData = Readonly<{ target: NodeId; forwardMs?: number; rate?: number }>;

/**
 * Skews monotonic clocks: they jump forward, as after a machine was suspended, or run at a
 * different rate. The amount is random, and ranges from what protocols must tolerate to what they
 * may assume never happens.
 */
export const clock: Nemesis<ClockData> = {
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
    const data =
      variant === 'jump'
        ? { target, forwardMs: chooseAmount(context, [10, 100, 1000, 10_000]) }
        : { target, rate: context.rng.pick(rates[context.intensity ?? 'any']) };
    const fault = { kind: 'clock', variant, targets: [] };
    return { ...fault, summary: describe({ ...fault, data }), data };
  },
  describe,
  async inject({ data }, cluster) {
    const node = requireNode(cluster, data.target, 'jumpClock', 'setClockRate');
    if (data.forwardMs !== undefined) await node.jumpClock(data.forwardMs);
    if (data.rate !== undefined) await node.setClockRate(data.rate);
    if (!isReal(cluster)) return data;
    return { ...data, ...tallyEvidence(cluster, { clocksSet: await countRunning([node]) }) };
  },
  async heal({ data }, cluster) {
    await requireNode(cluster, data.target, 'setClockRate').setClockRate(1);
    return { rate: 1 };
  },
};

const rates = {
  any: [0.5, 0.9, 0.99, 1.01, 1.1, 2],
  low: [0.99, 1.01],
  medium: [0.9, 1.1],
  high: [0.5, 2],
};

function describe({ data: { target, forwardMs, rate = 1 } }: FaultParameters<ClockData>): string {
  return forwardMs === undefined
    ? `monotonic clock of ${target} runs at ${rate} times its normal speed`
    : `monotonic clock of ${target} jumps ${forwardMs} ms ahead`;
}
