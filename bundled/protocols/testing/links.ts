import type { NodeId } from '../../../core/node-id.ts';
import type { Rng } from '../../../core/rng.ts';

/** An inclusive range of milliseconds to sample from. */
export type RangeMs = readonly [low: number, high: number];

export interface Links {
  /** Message counts so far. */
  readonly counts: { sent: number };
  /** Cuts the directed link. Its messages are dropped, including those in flight. */
  cut(from: NodeId, to: NodeId): void;
  isCut(from: NodeId, to: NodeId): boolean;
  heal(from: NodeId, to: NodeId): void;
  /** Returns the arrival time of a message sent now, or null if the link is cut. */
  arrivalMs(from: NodeId, to: NodeId, nowMs: number): number | null;
}

/** Creates directed links that preserve order, like TCP. */
export function createLinks([lowMs, highMs]: RangeMs, rng: Rng): Links {
  const cuts = new Set<string>();
  const lastArrivalMs = new Map<string, number>();
  const counts = { sent: 0 };
  return {
    counts,
    cut: (from, to) => void cuts.add(linkName(from, to)),
    isCut: (from, to) => cuts.has(linkName(from, to)),
    heal: (from, to) => void cuts.delete(linkName(from, to)),
    arrivalMs(from, to, nowMs) {
      const link = linkName(from, to);
      counts.sent += 1;
      if (cuts.has(link)) return null;
      const delayMs = lowMs + rng.float() * (highMs - lowMs);
      const atMs = Math.max(nowMs + delayMs, lastArrivalMs.get(link) ?? 0);
      lastArrivalMs.set(link, atMs);
      return atMs;
    },
  };
}

function linkName(from: NodeId, to: NodeId): string {
  return `${from}>${to}`;
}
