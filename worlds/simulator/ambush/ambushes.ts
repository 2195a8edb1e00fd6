import type { Ambush, Ambushable } from '../../../core/faults/ambush.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Machine } from '../machine.ts';
import type { Simulation } from '../virtual-time.ts';
import { type Cut, type Isolation, createIsolation } from './isolation.ts';
import { type TriggerContext, type Trigger, triggers } from './triggers.ts';

/** Runs a cluster's ambushes (state-triggered faults), one at a time. */
export interface Ambushes {
  readonly port: Ambushable;
  readonly isolated: Isolation;
  /** Returns the active trigger, or null between ambushes. */
  activeTrigger(): Trigger | null;
}

export interface AmbushOptions extends Pick<TriggerContext, 'standing' | 'coveragePoints'> {
  readonly time: Simulation;
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly rng: Rng;
}

/** Long enough for several rounds of messages. */
const hangMs = 200;

/**
 * Creates the scheduler of state-triggered faults (ambushes), which are injected when a simulated
 * node reaches a chosen internal state.
 */
export function createAmbushes(options: AmbushOptions): Ambushes {
  const { time, machines, rng } = options;
  const isolated = createIsolation(time, (node) => machines.get(node)?.note('no longer cut off'));
  const view = createClusterView(options);
  let activeTrigger: Trigger | null = null;
  let injections = 0;
  const admit = (nodes: readonly NodeId[], what: string): boolean => {
    if (!time.admitAct({ kind: 'ambush', nodes, text: `${nodes.join(', ')} ${what}` }))
      return false;
    injections++;
    return true;
  };
  const begin = (cut: Cut, reason: string): void => {
    if (!admit(cut.sides.flat(), `cut off (${reason})`)) return;
    isolated.begin(cut);
    for (const node of cut.sides.flat()) machines.get(node)?.note(`cut off (${reason})`);
  };
  const createContext = (ambush: Ambush, nodes: readonly NodeId[]): TriggerContext => ({
    ...view,
    nodes,
    cutPower(node, reason) {
      if (admit([node], `lost power (${reason})`)) machines.get(node)?.powerCycle(reason);
    },
    hangDisk(node, reason) {
      if (admit([node], `had its disk hang, and then lost power (${reason})`))
        machines.get(node)?.hangDisk(hangMs, reason);
    },
    isolate(node, reason) {
      const companions = chooseCompanions(node, nodes, rng);
      const description =
        companions.length === 0 ? reason : `${node} with ${companions.join(', ')}: ${reason}`;
      begin({ ...ambush, sides: [[node, ...companions]] }, description);
    },
    delayMessages(some, reason) {
      const sides = some.map((node) => [node]);
      begin({ ...ambush, sides, holds: true, lingers: () => rng.float() < 0.5 }, reason);
    },
  });
  const port: Ambushable = {
    beginAmbush(ambush) {
      if ('moves' in ambush) throw new Error(`expected a program for ambush:${ambush.shape}`);
      injections = 0;
      activeTrigger = triggers[ambush.shape](createContext(ambush, [...machines.keys()]));
      return Promise.resolve();
    },
    endAmbush() {
      activeTrigger = null;
      isolated.end();
      return Promise.resolve(injections);
    },
  };
  return { port, isolated, activeTrigger: () => activeTrigger };
}

/**
 * Chooses nodes to isolate together with `node`. The group has at most half of all nodes, so it is
 * not a majority unless the membership changes.
 */
function chooseCompanions(node: NodeId, nodes: readonly NodeId[], rng: Rng): readonly NodeId[] {
  const max = Math.floor(nodes.length / 2) - 1;
  if (max <= 0) return [];
  return rng.shuffle(nodes.filter((other) => other !== node)).slice(0, rng.int(0, max));
}

type ClusterView = Pick<TriggerContext, 'rng' | 'standing' | 'coveragePoints' | 'isRare'>;

function createClusterView({ standing, coveragePoints, rng }: AmbushOptions): ClusterView {
  const seen = new Map<string, number>();
  return {
    rng,
    standing,
    coveragePoints,
    isRare(event) {
      const times = (seen.get(event) ?? 0) + 1;
      seen.set(event, times);
      return rng.float() * times < 1;
    },
  };
}
