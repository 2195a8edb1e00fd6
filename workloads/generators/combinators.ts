import {
  type HistoryEvent,
  type Op,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import type { Rng } from '../../core/math/rng.ts';

/** The empty generator. */
export const none: OpGenerator = { next: () => ({ kind: 'done' }), update: () => none };

/** Generates an endless stream of independent operations. */
export function endless(draw: (rng: Rng) => Op): OpGenerator {
  const self: OpGenerator = {
    next: (context) => ({ kind: 'op', draw: { op: draw(context.rng) }, then: self }),
    update: () => self,
  };
  return self;
}

/**
 * Generates an endless stream of operations that depend on earlier ones, for any worker. They depend
 * on results only through `observe`, which returns the state after an operation has completed.
 */
export function unfold<State>(
  state: State,
  draw: (state: State, rng: Rng) => readonly [op: Op, next: State],
  observe?: (state: State, completion: OpEvent) => State,
): OpGenerator {
  const self: OpGenerator = {
    next({ rng }) {
      const [op, next] = draw(state, rng);
      return { kind: 'op', draw: { op }, then: unfold(next, draw, observe) };
    },
    update(event) {
      if (observe === undefined || isFaultEvent(event) || event.phase === 'invoke') return self;
      const next = observe(state, event);
      return next === state ? self : unfold(next, draw, observe);
    },
  };
  return self;
}

/** Waits for the next event, or until a time if that is finite. */
export function pending(untilNs: number, then: OpGenerator): ReturnType<OpGenerator['next']> {
  return { kind: 'pending', ...(untilNs < Infinity && { untilNs }), then };
}

/** Generates these operations once, in order. */
export function sequence(ops: readonly Op[]): OpGenerator {
  return sequenceFrom(ops, 0);
}

function sequenceFrom(ops: readonly Op[], from: number): OpGenerator {
  const op = ops[from];
  if (op === undefined) return none;
  const self: OpGenerator = {
    next: () => ({ kind: 'op', draw: { op }, then: sequenceFrom(ops, from + 1) }),
    update: () => self,
  };
  return self;
}

/** Limits a generator to at most `count` operations. */
export function limit(count: number, inner: OpGenerator): OpGenerator {
  if (count <= 0) return none;
  const self: OpGenerator = {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      return { ...next, then: limit(next.kind === 'op' ? count - 1 : count, next.then) };
    },
    update: (event) => updated(self, inner, event, (then) => limit(count, then)),
  };
  return self;
}

/** Chooses a random generator for each operation. Finished generators drop out. */
export function mix(parts: readonly OpGenerator[]): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const after = [...parts];
      const rest = (): OpGenerator => mix(after.filter((part) => part !== none));
      let untilNs = Infinity;
      for (const at of context.rng.shuffle([...parts.keys()])) {
        const next = (parts[at] as OpGenerator).next(context);
        after[at] = next.kind === 'done' ? none : next.then;
        if (next.kind === 'op') return { ...next, then: rest() };
        if (next.kind === 'pending') untilNs = Math.min(untilNs, next.untilNs ?? Infinity);
      }
      if (after.every((part) => part === none)) return { kind: 'done' };
      return pending(untilNs, rest());
    },
    update(event) {
      const after = parts.map((part) => part.update(event));
      return after.every((part, at) => part === parts[at]) ? self : mix(after);
    },
  };
  return self;
}

/** Runs generators one after another. Each begins when all operations of the previous one have completed. */
export function phases(parts: readonly OpGenerator[]): OpGenerator {
  return phasesFrom(parts, [], Infinity);
}

/** `busy` has the workers with an operation of the first phase. */
function phasesFrom(
  parts: readonly OpGenerator[],
  busy: readonly number[],
  workers: number,
): OpGenerator {
  const [first, ...rest] = parts;
  if (first === undefined) return none;
  const self: OpGenerator = {
    next(context) {
      // A worker that asks again has dropped its operation, because its stage of the run ended.
      const others = busy.filter((worker) => !context.free.includes(worker));
      const next = first.next(context);
      if (next.kind === 'done') {
        if (others.length === 0) return phases(rest).next(context);
        return { kind: 'pending', then: phasesFrom([none, ...rest], others, workers) };
      }
      const chosen = next.kind === 'op' ? [next.draw.worker ?? context.free[0] ?? 0] : [];
      const then = phasesFrom([next.then, ...rest], [...others, ...chosen], context.workers);
      return { ...next, then };
    },
    update(event) {
      const after = first.update(event);
      const isCompletion = !isFaultEvent(event) && event.phase !== 'invoke';
      const left = busy.filter((worker) => !isCompletion || worker !== event.process % workers);
      if (after === first && left.length === busy.length) return self;
      return phasesFrom([after, ...rest], left, workers);
    },
  };
  return self;
}

/** Gives every worker its own copy of a generator. */
export function eachWorker(inner: OpGenerator): OpGenerator {
  const self: OpGenerator = {
    next: (context) => byWorker(Array.from({ length: context.workers }, () => inner)).next(context),
    update: () => self,
  };
  return self;
}

function byWorker(copies: readonly OpGenerator[]): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const after = [...copies];
      let untilNs = Infinity;
      for (const worker of context.free) {
        const next = (copies[worker] ?? none).next({ ...context, free: [worker] });
        after[worker] = next.kind === 'done' ? none : next.then;
        if (next.kind === 'op') {
          return { kind: 'op', draw: { ...next.draw, worker }, then: byWorker(after) };
        }
        if (next.kind === 'pending') untilNs = Math.min(untilNs, next.untilNs ?? Infinity);
      }
      // `done` has no successor, so the other workers would not learn that this one has finished.
      if (after.every((copy) => copy === none))
        return { kind: 'pending', untilNs: context.timeNs, then: none };
      return pending(untilNs, byWorker(after));
    },
    update(event) {
      if (isFaultEvent(event)) return self;
      const worker = event.process % copies.length;
      return updated(self, copies[worker] ?? none, event, (copy) =>
        byWorker(copies.with(worker, copy)),
      );
    },
  };
  return self;
}

/** Ends a generator this long after it was first asked for an operation. */
export function forDuration(durationMs: number, inner: OpGenerator): OpGenerator {
  const self: OpGenerator = {
    next: (context) => timeLimit(context.timeNs + durationMs * 1e6, inner).next(context),
    update: (event) => updated(self, inner, event, (then) => forDuration(durationMs, then)),
  };
  return self;
}

const idle: OpGenerator = { next: () => ({ kind: 'pending', then: idle }), update: () => idle };

/** Generates nothing for this long. */
export function sleep(durationMs: number): OpGenerator {
  return forDuration(durationMs, idle);
}

/**
 * Stops a generator at a time of the run's clock, in nanoseconds. A function lets that time move.
 */
export function timeLimit(end: number | (() => number), inner: OpGenerator): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const endNs = typeof end === 'number' ? end : end();
      if (context.timeNs >= endNs) return { kind: 'done' };
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      if (next.kind === 'op') {
        if ((next.draw.dueNs ?? 0) >= endNs) return { kind: 'done' };
        return { ...next, then: timeLimit(end, next.then) };
      }
      const untilNs = Math.min(next.untilNs ?? endNs, endNs);
      return { kind: 'pending', untilNs, then: timeLimit(end, next.then) };
    },
    update: (event) => updated(self, inner, event, (then) => timeLimit(end, then)),
  };
  return self;
}

/**
 * Gives operations due times at a rate that does not depend on free workers. With `poisson`
 * arrivals the gaps are exponential, else all equal. An operation that finds no free worker keeps
 * its due time, so that a stalled system cannot hide its stall.
 */
export function arrivals(options: {
  readonly opsPerSecond: number;
  readonly poisson: boolean;
  readonly startNs: number;
  readonly inner: OpGenerator;
}): OpGenerator {
  const { opsPerSecond, poisson, startNs, inner } = options;
  const gapNs = 1e9 / opsPerSecond;
  const self: OpGenerator = {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      if (next.kind === 'pending') {
        return { ...next, then: arrivals({ ...options, inner: next.then }) };
      }
      const afterNs = startNs + (poisson ? context.rng.exponential(gapNs) : gapNs);
      const then = arrivals({ ...options, startNs: afterNs, inner: next.then });
      return { kind: 'op', draw: { ...next.draw, dueNs: startNs }, then };
    },
    update: (event) => updated(self, inner, event, (then) => arrivals({ ...options, inner: then })),
  };
  return self;
}

/** Repeats an operation until it succeeds. */
export function untilOk(op: Op): OpGenerator {
  const waiting: OpGenerator = {
    next: () => ({ kind: 'pending', then: waiting }),
    update: (event: HistoryEvent) => {
      if (event.process === 'nemesis' || event.op !== op.op || event.key !== op.key) return waiting;
      if (event.phase === 'ok') return none;
      return event.phase === 'invoke' ? waiting : trying;
    },
  };
  const trying: OpGenerator = {
    next: () => ({ kind: 'op', draw: { op }, then: waiting }),
    update: () => trying,
  };
  return trying;
}

/**
 * Updates the inner generator. If it is unchanged, so is the wrapper, and waiting workers need not
 * poll it again.
 */
function updated(
  self: OpGenerator,
  inner: OpGenerator,
  event: HistoryEvent,
  around: (inner: OpGenerator) => OpGenerator,
): OpGenerator {
  const after = inner.update(event);
  return after === inner ? self : around(after);
}

/**
 * Limits a generator to 100 operations per second unless `--rate` is set, for workloads to which a
 * closed loop adds only cost, such as those whose reads return everything ever added.
 */
export function withDefaultRateLimit(inner: OpGenerator): OpGenerator {
  return arrivals({ opsPerSecond: 100, poisson: false, startNs: 0, inner });
}
