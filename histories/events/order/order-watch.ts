import type { LooseEvent } from '../loose-event.ts';
import { ProcessMap } from '../process-map.ts';
import { createClientBlocks } from './client-blocks.ts';

/**
 * Thrown if the events of a file may not be in chronological order. The caller must read it again
 * with `order: 'arranged'`, which sorts in memory.
 */
export class OutOfOrder extends Error {
  override readonly name = 'OutOfOrder';
}

/** Checks whether the events of a file are in chronological order. */
export interface OrderWatch {
  /** Throws `OutOfOrder` as soon as an event is out of order. */
  take(event: LooseEvent): void;
  /** Throws `OutOfOrder` for problems that only the whole file reveals. */
  end(): void;
  /**
   * Whether the events so far have indexes, so that the rest of the file cannot change their order.
   */
  isSure(): boolean;
  /** After the last event, returns why the order cannot be determined, or null if it can. */
  doubt(): string | null;
}

/**
 * Creates a detector of histories whose events are not in chronological order. A decreasing time
 * alone means little, because a client may log an event late. But then clients with overlapping
 * operations are interleaved in the file. If they never are, or if no client has events both before
 * and after a decrease, the file concatenates the logs of several clients. This only detects the
 * problem; `arrange` determines the order.
 */
export function createOrderWatch(): OrderWatch {
  const blocks = createClientBlocks();
  let isTimed = false;
  const clients = new ProcessMap<{ readonly since: number; lastNs: number }>();
  /** The positions where time decreased and that no client's events span. */
  const boundaries: number[] = [];
  let position = 0;
  let lastIndex = -1;
  let isNumbered = true;
  let latestNs = -Infinity;
  let wentBack = false;
  let isInterleaved = false;
  let lastInvoker: number | null = null;
  return {
    take({ process, phase, timeNs, index }) {
      if (index !== undefined && isNumbered) {
        if (index < lastIndex) throw new OutOfOrder(`index ${index} follows ${lastIndex}`);
        // Repeated numbers are not event indexes.
        isNumbered = index !== lastIndex;
        lastIndex = index;
        if (isNumbered) return;
      }
      isNumbered = false;
      if (timeNs === undefined) {
        blocks.take({ process, phase });
        return;
      }
      isTimed = true;
      position++;
      if (phase !== 'invoke' && lastInvoker !== process) isInterleaved = true;
      lastInvoker = phase === 'invoke' ? process : null;
      if (timeNs < latestNs) {
        wentBack = true;
        boundaries.push(position);
      } else latestNs = timeNs;
      const client = clients.get(process);
      if (client === undefined) {
        clients.set(process, { since: position, lastNs: timeNs });
        return;
      }
      while (boundaries.length > 0 && (boundaries.at(-1) as number) > client.since)
        boundaries.pop();
      if (timeNs < client.lastNs) throw new OutOfOrder(`process ${process} goes back in time`);
      client.lastNs = timeNs;
    },
    isSure: () => isNumbered,
    doubt: () => (!isTimed && blocks.areLikely() ? unknownOrderDoubt : null),
    end() {
      if (wentBack && (!isInterleaved || boundaries.length > 0))
        throw new OutOfOrder('times go back');
    },
  };
}

const unknownOrderDoubt =
  'the file concatenates the logs of several clients and has no times, so the order of events is unknown (--sort no uses the order of the file)';
