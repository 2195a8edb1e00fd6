import { type ImpairedLink, formatLink } from '../../../core/cluster/cluster.ts';
import { type Lane, createLane } from './lane.ts';

/** The current impairments, by link name. */
export interface ImpairmentTable {
  /** Replaces all impairments. */
  put(links: readonly ImpairedLink[]): void;
  laneOf(name: string): Lane | undefined;
  /** Whether the link is stalled, as a stream is at 100% packet loss. */
  stalls(name: string): boolean;
  /** Whether the link is stalled or is scheduled to stall. */
  mayStall(name: string): boolean;
}

/** Creates the table of the impairments that are active on each link. */
export function createImpairmentTable(onChange: () => void): ImpairmentTable {
  const lanes = new Map<string, Lane>();
  const stalling = new Set<string>();
  let timers: NodeJS.Timeout[] = [];
  const begin = (link: ImpairedLink): void => {
    lanes.set(formatLink(link), createLane(link, performance.now()));
  };
  return {
    put(links) {
      for (const timer of timers) clearTimeout(timer);
      lanes.clear();
      stalling.clear();
      for (const link of links) if (link.loss === 1) stalling.add(formatLink(link));
      const isDeferred = ({ afterMs = 0 }: ImpairedLink): boolean => afterMs > 0;
      for (const link of links) if (!isDeferred(link)) begin(link);
      timers = links.filter(isDeferred).map((link) =>
        setTimeout(() => {
          begin(link);
          onChange();
        }, link.afterMs),
      );
    },
    laneOf: (name) => lanes.get(name),
    stalls: (name) => lanes.get(name)?.impairments.loss === 1,
    mayStall: (name) => stalling.has(name),
  };
}
