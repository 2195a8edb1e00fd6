import type { InDoubt } from '../core/run/run.ts';
import type { Observer } from './observer.ts';

/**
 * Sums the nodes' counters of transactions whose coordinator crashed or was partitioned; undefined
 * if they have none. Counters reset when a node restarts, so the result is a lower bound.
 */
export async function countInDoubt(
  observer: Pick<Observer, 'statusSamples' | 'look'>,
): Promise<InDoubt | undefined> {
  const isCounted = observer.statusSamples.some(({ statuses }) =>
    Object.values(statuses).some((status) => status?.counters?.partsRecovered !== undefined),
  );
  // Other systems are not polled again.
  if (!isCounted) return undefined;
  const last = await observer.look();
  const lives = new Map<string, Life>();
  const total = { parts: 0, lockedMs: 0, longestMs: 0 };
  const add = ({ parts, lockedMs }: Life): void => {
    total.parts += parts;
    total.lockedMs += lockedMs;
  };
  for (const { statuses } of [...observer.statusSamples, last]) {
    for (const [node, status] of Object.entries(statuses)) {
      const { partsRecovered: parts, blockedMs: lockedMs = 0 } = status?.counters ?? {};
      if (parts === undefined) continue;
      const before = lives.get(node);
      if (before !== undefined && parts < before.parts) add(before);
      lives.set(node, { parts, lockedMs });
      total.longestMs = Math.max(total.longestMs, status?.counters?.longestBlockedMs ?? 0);
    }
  }
  for (const life of lives.values()) add(life);
  return total;
}

/** The counters of one incarnation of a node. */
type Life = Pick<InDoubt, 'parts' | 'lockedMs'>;
