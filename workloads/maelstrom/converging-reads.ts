import { type Op, isFaultEvent } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import type { Json } from '../../core/json.ts';

/** The time that nodes have to converge after healing. */
const convergenceTimeoutNs = 10e9;
const retryDelayNs = 0.5e9;

const read: Op = { op: 'read', value: null };

interface State {
  readonly workers: number;
  readonly isComplete: (value: Json) => boolean;
  /** When reading ends regardless of the results; null before the first read. */
  readonly endNs: number | null;
  /** When each worker reads next; Infinity while it reads, and once it has seen everything. */
  readonly dueNs: readonly number[];
  /** Workers that have not seen everything. */
  readonly left: ReadonlySet<number>;
}

/**
 * Makes every worker read from its node until the result is complete, for at most 10 s. The last
 * result counts as final, and a run whose nodes converge quickly ends early.
 */
export function convergingReads(
  workers: number,
  isComplete: (value: Json) => boolean,
): OpGenerator {
  const all = Array.from({ length: workers }, (_, worker) => worker);
  return reads({ workers, isComplete, endNs: null, dueNs: all.map(() => 0), left: new Set(all) });
}

function reads(state: State): OpGenerator {
  const { workers, isComplete, dueNs, left } = state;
  const self: OpGenerator = {
    next({ timeNs, free }) {
      const endNs = state.endNs ?? timeNs + convergenceTimeoutNs;
      if (left.size === 0 || timeNs >= endNs) return { kind: 'done' };
      const worker = free.find((each) => (dueNs[each] ?? Infinity) <= timeNs);
      if (worker !== undefined) {
        const then = reads({ ...state, endNs, dueNs: dueNs.with(worker, Infinity) });
        return { kind: 'op', draw: { op: read, worker }, then };
      }
      const untilNs = Math.min(endNs, ...free.map((each) => dueNs[each] ?? Infinity));
      return { kind: 'pending', untilNs, then: self };
    },
    update(event) {
      if (isFaultEvent(event) || event.op !== 'read' || event.phase === 'invoke') return self;
      const worker = event.process % workers;
      if (event.phase !== 'ok' || !isComplete(event.value)) {
        return reads({ ...state, dueNs: dueNs.with(worker, event.timeNs + retryDelayNs) });
      }
      return reads({ ...state, left: new Set([...left].filter((each) => each !== worker)) });
    },
  };
  return self;
}
