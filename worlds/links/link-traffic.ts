import type { Link, LinkTraffic } from '../../core/cluster/cluster.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import type { LinkEnd } from './link-end.ts';
import type { Mechanism } from './link-rules.ts';

/** Splits the packets that each node has received from each peer into delivered and blocked ones. */
export interface TrafficCounter {
  /**
   * Reads the counters and returns the totals. `cut` is what has been cut since the previous call, so
   * the caller must also call this before each change of the links.
   */
  update(mechanism: Mechanism, cut: readonly Link[]): Promise<readonly LinkTraffic[]>;
  /** Makes every node count the packets of its current peers. The totals are kept. */
  restart(mechanism: Mechanism): Promise<void>;
}

interface Totals extends Link {
  delivered: number;
  blocked: number;
}

/**
 * Creates a counter of the packets delivered and blocked on each directed link between nodes. Each
 * `update` reads the nodes' packet counters and returns the running totals.
 */
export function createTrafficCounter(getEnds: () => readonly LinkEnd[]): TrafficCounter {
  const totals = new Map<string, Totals>();
  const previousCounts = new WeakMap<LinkEnd, ReadonlyMap<string, number>>();
  const listPeers = (end: LinkEnd): LinkEnd[] => getEnds().filter((other) => other !== end);
  const getTotals = ({ from, to }: Link): Totals => {
    const key = `${from} ${to}`;
    const found = totals.get(key) ?? { from, to, delivered: 0, blocked: 0 };
    totals.set(key, found);
    return found;
  };
  return {
    async update(mechanism, cut) {
      const updates = getEnds().map(async (end) => {
        const senders = listPeers(end).map(({ id, address }) => ({
          address,
          link: getTotals({ from: id, to: end.id }),
        }));
        const packets = mechanism.parseTraffic(await end.shell.run(mechanism.readTraffic));
        const previous = previousCounts.get(end);
        previousCounts.set(end, packets);
        for (const { address, link } of senders) {
          const isCut = cut.some(({ from, to }) => from === link.from && to === link.to);
          const added = (packets.get(address) ?? 0) - (previous?.get(address) ?? 0);
          link[isCut ? 'blocked' : 'delivered'] += Math.max(0, added);
        }
      });
      await settleAll(updates);
      return [...totals.values()].map((link) => ({ ...link }));
    },
    async restart(mechanism) {
      const restarts = getEnds().map(async (end) => {
        await end.shell.run(mechanism.countTraffic(listPeers(end).map(({ address }) => address)));
        previousCounts.delete(end);
      });
      await settleAll(restarts);
    },
  };
}

/**
 * Creates a function that counts the packets that cuts have dropped. It remembers the counts of
 * nodes that have been replaced, so that the total never decreases.
 */
export function createDropCounter(
  getEnds: () => readonly LinkEnd[],
): (mechanism: Mechanism) => Promise<number> {
  const droppedByEnd = new Map<LinkEnd, number>();
  return async (mechanism) => {
    const read = async (end: LinkEnd): Promise<void> => {
      droppedByEnd.set(end, mechanism.counts(await end.shell.run(mechanism.read)).dropped);
    };
    await settleAll(getEnds().map(read));
    return [...droppedByEnd.values()].reduce((sum, dropped) => sum + dropped, 0);
  };
}
