import { type Link, type Network, formatLink } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

/** The links between nodes. The router checks every message against them. */
export interface Links {
  readonly network: Network;
  /** Delivers a message after the link's delay, unless the link is cut then. Counts it either way. */
  pass(link: Link, deliver: () => void): void;
}

/**
 * Creates the network of a Maelstrom cluster, which tracks the links that are cut and counts the
 * messages that pass or are blocked. The router calls `pass` for every message.
 */
export function createLinks(nodes: readonly NodeId[]): Links {
  let cut = new Set<string>();
  const counts = { held: 0, passed: 0 };
  const delaysMs = new Map<string, number>();
  const travel = (link: Link, arrive: () => void): void => {
    const delayMs = delaysMs.get(formatLink(link)) ?? 0;
    if (delayMs === 0) arrive();
    else setTimeout(arrive, delayMs);
  };
  const measureMs = async (link: Link): Promise<number> => {
    const sentMs = performance.now();
    await new Promise<void>((resolve) => travel(link, () => travel(link, resolve)));
    return performance.now() - sentMs;
  };
  return {
    pass: (link, deliver) =>
      travel(link, () => {
        const isCut = cut.has(formatLink(link));
        counts[isCut ? 'held' : 'passed']++;
        if (!isCut) deliver();
      }),
    network: {
      distances: {
        set(roundTrips) {
          for (const link of roundTrips) delaysMs.set(formatLink(link), link.rttMs / 2);
          return Promise.resolve();
        },
        measureMs: (links) => Promise.all(links.map(measureMs)),
      },
      apply({ cut: links }) {
        const unknownLink = links.find(
          (link) => !nodes.includes(link.from) || !nodes.includes(link.to),
        );
        if (unknownLink !== undefined) {
          return Promise.reject(
            new Error(`expected links between ${nodes.join(', ')}, got ${formatLink(unknownLink)}`),
          );
        }
        // Every message is checked against this set, so the change is immediate and needs no
        // probes.
        cut = new Set(links.map(formatLink));
        return Promise.resolve({ mechanism: 'exchange', appliedMs: 0, verifiedMs: 0, probes: 0 });
      },
      dropped: () => Promise.resolve(counts.held),
      carried: () => Promise.resolve(counts.passed),
      messages: () => Promise.resolve(counts.passed + counts.held),
    },
  };
}
