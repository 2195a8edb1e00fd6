import type { Ambush } from '../../../core/faults/ambush.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Simulation } from '../virtual-time.ts';

export interface Cut extends Pick<Ambush, 'cutMs' | 'holds'> {
  /** Groups that can communicate only internally. Nodes in no group form one more group. */
  readonly sides: readonly (readonly NodeId[])[];
  /** Decides for each open link whether messages held by earlier cuts stay held during this one. */
  readonly lingers?: () => boolean;
}

/**
 * The partition created by an ambush, one at a time. It is independent of the partition nemesis.
 */
export interface Isolation {
  /** Replaces the active cut. In-flight messages are still delivered. */
  begin(cut: Cut): void;
  /** Heals the cut and releases all held messages. */
  end(): void;
  isBetween(from: NodeId, to: NodeId): boolean;
  /** Drops or holds a message that the cut blocks. */
  stop(from: NodeId, to: NodeId, send: () => void): void;
  /** Returns the number of blocked messages. */
  stopped(): number;
}

interface Backlog {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sends: (() => void)[];
}

/** Roughly the capacity of a connection's buffers. */
const maxHeldMessages = 500;

/** Creates the network partition control that state-triggered faults use. */
export function createIsolation(
  time: Pick<Simulation, 'timer'>,
  onEnd: (node: NodeId) => void,
): Isolation {
  let active: (Cut & { cancel: () => void }) | null = null;
  let stopped = 0;
  const held = new Map<string, Backlog>();
  const isBetween = (from: NodeId, to: NodeId): boolean =>
    active?.sides.some((side) => side.includes(from) !== side.includes(to)) === true;
  const change = (cut: Cut | null): void => {
    active?.cancel();
    for (const node of active?.sides.flat() ?? []) onEnd(node);
    active = cut && { ...cut, cancel: time.timer(1e6 * cut.cutMs, () => change(null)) };
    for (const { from, to, sends } of held.values()) {
      if (isBetween(from, to) || cut?.lingers?.() === true) continue;
      for (const send of sends.splice(0)) send();
    }
  };
  return {
    begin: change,
    end: () => change(null),
    isBetween,
    stop(from, to, send) {
      stopped++;
      if (active?.holds !== true) return;
      const backlog = held.get(`${from} ${to}`) ?? { from, to, sends: [] };
      held.set(`${from} ${to}`, backlog);
      if (backlog.sends.length < maxHeldMessages) backlog.sends.push(send);
    },
    stopped: () => stopped,
  };
}
