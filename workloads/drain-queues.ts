import { type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { pending } from './generators/combinators.ts';

/** The queues that a worker still has to drain, the current one first. */
interface Turn {
  readonly queues: readonly Key[];
  readonly isBusy: boolean;
  readonly fromNs: number;
  /** The number of consecutive failures. */
  readonly failures: number;
}

/** The delay after a failure. */
const retryNs = 100e6;
/** After this many failures a worker gives up: a replica, for example, may never deliver. */
const maxFailures = 50;

/** Makes every worker drain every queue. */
export function drainQueues({
  queues,
  workers,
}: {
  readonly queues: readonly Key[];
  readonly workers: number;
}): OpGenerator {
  const turn = { queues, isBusy: false, fromNs: 0, failures: 0 };
  return turns(Array.from({ length: workers }, () => turn));
}

function turns(all: readonly Turn[]): OpGenerator {
  const self: OpGenerator = {
    next({ free, timeNs }) {
      if (all.every(({ queues }) => queues.length === 0)) return { kind: 'done' };
      let untilNs = Infinity;
      for (const worker of free) {
        const turn = all[worker];
        const [key] = turn?.queues ?? [];
        if (turn === undefined || key === undefined || turn.isBusy) continue;
        if (turn.fromNs > timeNs) {
          untilNs = Math.min(untilNs, turn.fromNs);
          continue;
        }
        const draw = { op: { op: 'dequeue', key, value: null }, worker };
        return {
          kind: 'op',
          draw,
          then: turns(all.with(worker, { ...turn, isBusy: true })),
        };
      }
      return pending(untilNs, self);
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      const worker = event.process % all.length;
      const turn = all[worker];
      if (turn?.isBusy !== true) return self;
      return turns(all.with(worker, after(turn, event)));
    },
  };
  return self;
}

function after(turn: Turn, { phase, value, timeNs }: OpEvent): Turn {
  if (phase !== 'ok') {
    const failures = turn.failures + 1;
    const queues = failures === maxFailures ? [] : turn.queues;
    return { queues, isBusy: false, fromNs: timeNs + retryNs, failures };
  }
  const queues = value === null ? turn.queues.slice(1) : turn.queues;
  return { queues, isBusy: false, fromNs: 0, failures: 0 };
}
