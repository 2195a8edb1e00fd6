import type { LooseEvent } from '../loose-event.ts';

/** Detects concatenated client logs in a file without times or indexes. */
export interface ClientBlocks {
  take(event: Pick<LooseEvent, 'process' | 'phase'>): void;
  areLikely(): boolean;
}

/** A shorter history is usually handwritten, and its order is intended. */
const minOperationsPerLog = 10;

/**
 * Creates a detector of files that concatenate the logs of several clients. The events of
 * concurrent clients are interleaved. If several clients each have all their operations in one
 * block, their logs were concatenated and the real order is unknown. A client whose last operation
 * is indeterminate does not count, because Jepsen gives its successor a new process number.
 */
export function createClientBlocks(): ClientBlocks {
  const known = new Set<number>();
  let isInterleaved = false;
  let last: number | null = null;
  let operations = 0;
  let isEnded = false;
  let blocks = 0;
  const isBlock = (): boolean => isEnded && operations >= minOperationsPerLog;
  return {
    take({ process, phase }) {
      if (isInterleaved) return;
      if (process !== last) {
        isInterleaved = known.has(process);
        known.add(process);
        if (isBlock()) blocks++;
        operations = 0;
        last = process;
      }
      if (phase === 'invoke') operations++;
      isEnded = phase === 'ok' || phase === 'fail';
    },
    areLikely: () => !isInterleaved && blocks + (isBlock() ? 1 : 0) > 1,
  };
}
