import { type Op, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import type { Rng } from '../../core/math/rng.ts';

/** A generator as a state machine. Its functions return new states, and never change the given one. */
export interface StatefulDefinition<State> {
  readonly init: State;
  /**
   * Returns the operation for a free worker, with the next state if that differs. `wait` leaves this
   * worker idle for now, and `done` ends the generator for all workers.
   */
  readonly next: (
    state: State,
    context: { readonly worker: number; readonly timeNs: number; readonly rng: Rng },
  ) => { readonly op: Op; readonly state?: State } | 'wait' | 'done';
  /** Returns the state after any operation has completed, as `ok`, `fail` or `info`. */
  readonly update?: (state: State, completion: OpEvent, worker: number) => State;
}

/** Generates operations that depend on earlier operations and their results. */
export function stateful<State>({ init, next, update }: StatefulDefinition<State>): OpGenerator {
  const from = (state: State, workers: number | undefined): OpGenerator => {
    const self: OpGenerator = {
      next({ free, timeNs, rng, workers: count }) {
        for (const worker of free) {
          const step = next(state, { worker, timeNs, rng });
          if (step === 'done') return { kind: 'done' };
          if (step === 'wait') continue;
          const then = from('state' in assertStep(step) ? (step.state as State) : state, count);
          return { kind: 'op', draw: { op: step.op, worker }, then };
        }
        return { kind: 'pending', then: count === workers ? self : from(state, count) };
      },
      update(event) {
        if (update === undefined || isFaultEvent(event) || event.phase === 'invoke') return self;
        const after = update(state, event, event.process % (workers ?? Infinity));
        if (after === undefined && state !== undefined) {
          throw new Error(
            'expected `update` of a stateful generator to return a state, got undefined',
          );
        }
        return after === state ? self : from(after, workers);
      },
    };
    return self;
  };
  return from(init, undefined);
}

function assertStep(step: unknown): object {
  const isStep = typeof step === 'object' && step !== null && 'op' in step;
  if (isStep && typeof step.op === 'object') return step;
  throw new Error(
    `expected \`next\` of a stateful generator to return { op: { op, key, value }, state }, 'wait' or 'done', got ${JSON.stringify(step)}`,
  );
}
