import type { Link, LinkTraffic } from '../../core/cluster.ts';
import type { LinkEnd } from './link-end.ts';
import type { Mechanism } from './link-rules.ts';

/** Splits the packets that each node has received from each peer into delivered and blocked ones. */
export interface TrafficCounter {
  /**
   * Reads the counters and returns the totals. `cut` is what has been cut since the previous call, so
   * the caller must also call this before each change of the links.
   */
  update(mechanism: Mechanism, cut: readonly Link[]): Promise<readonly LinkTraffic[]>;
}

/**
 * Creates a counter of the packets delivered and blocked on each directed link between nodes. Each
 * `update` reads the nodes' packet counters and returns the running totals.
 */
export function createTrafficCounter(ends: readonly LinkEnd[]): TrafficCounter {
  const receivers = ends.map((end) => ({
    end,
    senders: ends
      .filter((other) => other !== end)
      .map(({ id, address }) => ({
        address,
        link: { from: id, to: end.id, delivered: 0, blocked: 0 },
      })),
  }));
  return {
    async update(mechanism, cut) {
      const updates = receivers.map(async ({ end, senders }) => {
        const packets = mechanism.parseTraffic(await end.shell.run(mechanism.readTraffic));
        return senders.map(({ address, link }) => {
          const isCut = cut.some(({ from, to }) => from === link.from && to === link.to);
          const added = (packets.get(address) ?? 0) - link.delivered - link.blocked;
          link[isCut ? 'blocked' : 'delivered'] += Math.max(0, added);
          return { ...link };
        });
      });
      return (await Promise.all(updates)).flat();
    },
  };
}
