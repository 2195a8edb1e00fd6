import { type HistoryEvent, type Op, isFaultEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { History } from '../core/history/history.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import type { Json } from '../core/json.ts';
import { createNamedChecker } from './checked-by.ts';
import { byEachWorker } from './by-each-worker.ts';

/**
 * Every worker changes random keys and watches one, requesting the changes after its last revision.
 * Workers also delete keys if the client can.
 */
export const watch: Workload = {
  name: 'watch',
  summary: 'key changes and watchers, which must receive each change once and in the same order',
  operations: ['change', 'delete-watched', 'watch'],
  optional: { operations: ['delete-watched'], otherwise: {} },
  reads: ['watch'],
  generator: (options) => traffic(options, { issued: 0, cursors: {} }),
  finalGenerator: ({ keys, concurrency }, history) =>
    resumeAfterCompactions(byEachWorker(lastKeysFromTheStart(history, keys), concurrency), {
      concurrency,
      waiting: [],
      open: [],
    }),
  checker: () => createNamedChecker('watch'),
};

/** The share of the updates that are deletes. */
const deleteRatio = 0.2;

interface State {
  readonly issued: number;
  /** By worker. */
  readonly cursors: Readonly<Record<number, { readonly key: unknown; readonly revision: number }>>;
}

function traffic(options: WorkloadOptions, state: State): OpGenerator {
  const { keys, opsPerKey, readRatio, concurrency } = options;
  const { issued, cursors } = state;
  const canDelete = options.clientOperations?.includes('delete-watched') === true;
  const self: OpGenerator = {
    next({ rng, free }) {
      if (free.length === 0) return { kind: 'pending', then: self };
      // All keys are replaced together.
      const first = keys * Math.floor(issued / (keys * opsPerKey));
      const then = traffic(options, { issued: issued + 1, cursors });
      if (rng.float() >= readRatio) {
        const key = first + rng.int(0, keys - 1);
        const op: Op =
          canDelete && rng.float() < deleteRatio
            ? { op: 'delete-watched', key, value: null }
            : { op: 'change', key, value: issued + (options.firstValue ?? 1) };
        return { kind: 'op', draw: { op }, then };
      }
      const worker = rng.pick(free);
      const [key, cursor] = [first + (worker % keys), cursors[worker]];
      const op = { op: 'watch', key, value: cursor?.key === key ? cursor.revision : 0 };
      return { kind: 'op', draw: { op, worker }, then };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase !== 'ok') return self;
      const revision = findLastRevision(event.value);
      if (revision === undefined) return self;
      const cursor = { key: event.key, revision };
      const moved = { ...cursors, [event.process % concurrency]: cursor };
      return traffic(options, { issued, cursors: moved });
    },
  };
  return self;
}

/** Returns the revision after which a watcher continues, if the result moves it. */
function findLastRevision(result: Json): number | undefined {
  const last: unknown = Array.isArray(result) ? result.at(-1) : undefined;
  return Array.isArray(last) ? Number(last[0]) : findCompactedRevision(result);
}

function findCompactedRevision(result: Json): number | undefined {
  const isReport = typeof result === 'object' && result !== null && 'compactedThrough' in result;
  return isReport ? Number(result.compactedThrough) : undefined;
}

interface Resumptions {
  readonly concurrency: number;
  /** The workers whose watch from the start has not completed yet. */
  readonly open: readonly number[];
  /** The watches that continue after a compaction. They get no continuation themselves, so that the phase ends. */
  readonly waiting: readonly { readonly op: Op; readonly worker: number }[];
}

/** Follows each of these watches that reports a compaction with a watch of the changes that remain. */
function resumeAfterCompactions(watches: OpGenerator, state: Resumptions): OpGenerator {
  const { open, waiting } = state;
  const self: OpGenerator = {
    next(context) {
      const draw = waiting.find(({ worker }) => context.free.includes(worker));
      if (draw !== undefined) {
        const rest = { ...state, waiting: waiting.filter((each) => each !== draw) };
        return { kind: 'op', draw, then: resumeAfterCompactions(watches, rest) };
      }
      const next = watches.next(context);
      if (next.kind === 'op') {
        const opened = { ...state, open: [...open, next.draw.worker ?? 0] };
        return { ...next, then: resumeAfterCompactions(next.then, opened) };
      }
      const isDone = next.kind === 'done' && open.length === 0 && waiting.length === 0;
      return isDone ? next : { kind: 'pending', then: self };
    },
    update: (event) => resumeAfterCompactions(watches, addResumption(state, event)),
  };
  return self;
}

function addResumption(state: Resumptions, event: HistoryEvent): Resumptions {
  if (isFaultEvent(event) || event.phase === 'invoke') return state;
  const worker = event.process % state.concurrency;
  if (!state.open.includes(worker)) return state;
  const open = state.open.filter((each) => each !== worker);
  const revision = event.phase === 'ok' ? findCompactedRevision(event.value) : undefined;
  if (revision === undefined) return { ...state, open };
  const op = { op: 'watch', key: event.key ?? 0, value: revision };
  return { ...state, open, waiting: [...state.waiting, { op, worker }] };
}

function lastKeysFromTheStart(history: History, count: number): readonly Op[] {
  const keys = new Set<number>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.op === 'change') keys.add(Number(event.key));
  }
  return [...keys].slice(-count).map((key) => ({ op: 'watch', key, value: 0 }));
}
