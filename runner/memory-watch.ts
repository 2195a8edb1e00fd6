import type { RunContext } from './run-context.ts';

/** Ends the workload while the heap still has room for the check, since V8 would abort without a verdict. */
export interface MemoryWatch {
  /** Says that the workload was ended, once it was. */
  note: string | undefined;
  /** Called after each event. A timer would change the order of a simulated run. */
  countEvent(): void;
}

/** A look at the heap takes some microseconds. Between two looks, large results must not fill it. */
const eventsPerLook = 128;

export function watchMemory(
  { test, recorder, listener }: RunContext,
  endWorkload: () => void,
): MemoryWatch {
  let events = 0;
  return {
    note: undefined,
    countEvent() {
      if (++events % eventsPerLook !== 0 || this.note !== undefined) return;
      if (test.isHeapFull?.(recorder.history().estimatePagedBytes()) !== true) return;
      const seconds = (recorder.nowNs() / 1e9).toFixed(1);
      this.note = `the workload ended early, at ${seconds} s, because a longer run would not fit in memory (NODE_OPTIONS=--max-old-space-size=MB raises the limit)`;
      listener.onNote?.(this.note);
      endWorkload();
    },
  };
}
