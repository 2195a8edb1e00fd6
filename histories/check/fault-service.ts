import { type FaultEvent, type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { isObject } from '../../core/json.ts';

/** Finds out whether the system served any operation while a fault was active. */
export interface FaultService {
  readonly take: (event: HistoryEvent) => void;
  /** Why the history proves nothing about its faults; null if it does, or has none. */
  readonly describeOutage: () => string | null;
}

/**
 * Jepsen's faults that stop processes. They may stop all of them, and the operations after them are
 * what they test.
 */
const stoppingFaults: ReadonlySet<string> = new Set(['kill', 'pause']);

/** An operation counts if it begins during a fault, and is served if it succeeds before all have healed. */
export function trackFaultService(): FaultService {
  const active = new Map<number, FaultEvent>();
  /** The processes whose open operation began during a fault. */
  const waiting = new Set<number>();
  const unservedFaults = new Set<string>();
  let attempts = 0;
  let hasServed = false;
  return {
    take(event) {
      if (hasServed) return;
      if (isFaultEvent(event)) {
        if (event.phase === 'active') active.set(event.faultId, event);
        else active.delete(event.faultId);
        if (active.size === 0) waiting.clear();
        return;
      }
      if (active.size === 0) return;
      if (event.phase !== 'invoke') {
        hasServed = waiting.delete(event.process) && event.phase === 'ok';
      } else {
        waiting.add(event.process);
        if (active.values().some((fault) => excusesOutage(fault, event.node))) return;
        attempts++;
        for (const { fault } of active.values()) unservedFaults.add(fault);
      }
    },
    describeOutage() {
      if (hasServed || attempts === 0) return null;
      const names = [...unservedFaults].join(', ');
      return `no operation succeeded during a fault (${names}; attempts: ${attempts}), so the history proves nothing about faults; let clients reach a node that can serve, or remove the faults from the file to check the rest`;
    },
  };
}

/** No response is expected from a node that the fault names as its target. */
function excusesOutage({ fault, value }: FaultEvent, node: string | undefined): boolean {
  const targets = isObject(value) && Array.isArray(value.targets) ? value.targets : [];
  return stoppingFaults.has(fault) || (node !== undefined && targets.includes(node));
}
