import { type Op, isFaultEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { History } from '../core/history/history.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { createNamedChecker } from './checked-by.ts';
import { byEachWorker } from './by-each-worker.ts';

/**
 * Every worker changes random keys and watches one, requesting the changes after its last revision.
 */
export const watch: Workload = {
  name: 'watch',
  summary: 'key changes and watchers, which must receive each change once and in the same order',
  operations: ['change', 'watch'],
  reads: ['watch'],
  generator: (options) => traffic(options, { issued: 0, cursors: {} }),
  finalGenerator: ({ keys, concurrency }, history) =>
    byEachWorker(lastKeysFromTheStart(history, keys), concurrency),
  checker: () => createNamedChecker('watch'),
};

interface State {
  readonly issued: number;
  /** By worker. */
  readonly cursors: Readonly<Record<number, { readonly key: unknown; readonly revision: number }>>;
}

function traffic(options: WorkloadOptions, state: State): OpGenerator {
  const { keys, opsPerKey, readRatio, concurrency } = options;
  const { issued, cursors } = state;
  const self: OpGenerator = {
    next({ rng, free }) {
      if (free.length === 0) return { kind: 'pending', then: self };
      // All keys are replaced together.
      const first = keys * Math.floor(issued / (keys * opsPerKey));
      const then = traffic(options, { issued: issued + 1, cursors });
      if (rng.float() >= readRatio) {
        const op = {
          op: 'change',
          key: first + rng.int(0, keys - 1),
          value: issued + (options.firstValue ?? 1),
        };
        return { kind: 'op', draw: { op }, then };
      }
      const worker = rng.pick(free);
      const [key, cursor] = [first + (worker % keys), cursors[worker]];
      const op = { op: 'watch', key, value: cursor?.key === key ? cursor.revision : 0 };
      return { kind: 'op', draw: { op, worker }, then };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase !== 'ok' || !Array.isArray(event.value)) return self;
      const last: unknown = event.value.at(-1);
      if (!Array.isArray(last)) return self;
      const cursor = { key: event.key, revision: Number(last[0]) };
      const moved = { ...cursors, [event.process % concurrency]: cursor };
      return traffic(options, { issued, cursors: moved });
    },
  };
  return self;
}

function lastKeysFromTheStart(history: History, count: number): readonly Op[] {
  const keys = new Set<number>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.op === 'change') keys.add(Number(event.key));
  }
  return [...keys].slice(-count).map((key) => ({ op: 'watch', key, value: 0 }));
}
