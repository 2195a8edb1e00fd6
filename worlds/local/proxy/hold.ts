import { type Link, type Release, formatLink } from '../../../core/cluster/cluster.ts';
import { type Sink, segmentLength } from './stage.ts';

/** Delivers or discards one held segment. */
type Settle = (isLost: boolean) => void;

/** Queues a segment on a held link. */
export type Backlog = (settle: Settle) => void;

/** The proxies' side of a `TrafficHold`. */
export interface HoldTable {
  /** Delivers everything, and replaces the set of held links. */
  put(links: readonly Link[]): void;
  advance(releases: readonly Release[]): readonly Link[];
  findBacklog(name: string): Backlog | undefined;
}

interface HeldLink {
  readonly link: Link;
  readonly segments: { readonly round: number; readonly settle: Settle }[];
}

/** Creates the queues of the held links. `onReleased` must let the connections read again. */
export function createHoldTable(onReleased: () => void): HoldTable {
  let held = new Map<string, HeldLink>();
  let round = 0;
  const release = (each: Release): void => {
    const segments = held.get(formatLink(each))?.segments ?? [];
    const count = segments.findLastIndex((segment) => segment.round <= each.round) + 1;
    for (const { settle } of segments.splice(0, count)) settle(each.isLost);
  };
  return {
    put(links) {
      for (const { link } of held.values()) release({ ...link, round, isLost: false });
      held = new Map(links.map((link) => [formatLink(link), { link, segments: [] }]));
      round = 0;
      onReleased();
    },
    advance(releases) {
      for (const each of releases) release(each);
      if (releases.length > 0) onReleased();
      const used = [...held.values()].filter(({ segments }) => segments.at(-1)?.round === round);
      round++;
      return used.map(({ link }) => link);
    },
    findBacklog(name) {
      const segments = held.get(name)?.segments;
      return segments && ((settle) => void segments.push({ round, settle }));
    },
  };
}

/** Per direction of a connection. Beyond it, the sender gets back pressure. */
const maxHeldBytes = 1024 * 1024;

/** Passes the segments of a connection through its link's backlog while that link is held. */
export function createHoldStage(
  findBacklog: () => Backlog | undefined,
  next: Sink,
  onLost: () => void,
): Sink {
  let heldBytes = 0;
  let isBroken = false;
  return {
    push(segment) {
      const backlog = findBacklog();
      if (backlog === undefined) {
        if (!isBroken) next.push(segment);
        return;
      }
      heldBytes += segmentLength(segment);
      backlog((isLost) => {
        heldBytes -= segmentLength(segment);
        // A stream must never continue after a gap.
        if (isBroken) return;
        isBroken = isLost;
        if (isLost) onLost();
        else next.push(segment);
      });
    },
    isFull: () => heldBytes >= maxHeldBytes || next.isFull(),
  };
}
