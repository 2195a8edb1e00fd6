import { withSleep } from '../../core/time/clock.ts';
import type { VirtualTime } from '../../core/cluster/world.ts';
import type { AdmitAct, ProposedAct } from '../../core/faults/fault-act.ts';
import { createEventQueue } from './event-queue.ts';
import { Observers } from './observers.ts';
import type { Trace } from './trace.ts';

/**
 * A discrete-event simulation: one ordered event queue, and a clock that advances only when no work
 * is left. Code that uses only this clock and seeded randomness is deterministic.
 */
export interface Simulation extends VirtualTime {
  readonly nowNs: () => number;
  /** Returns the number of events processed so far. */
  readonly events: () => number;
  observe(intervalMs: number, observer: () => void): () => void;
  /** An optional observer of everything that happens. */
  readonly trace: Trace | undefined;
  readonly admitAct: AdmitAct;
  /** Admits only this many further acts of faults. */
  limitActs(count: number): void;
  /** See `SimulationOptions`. */
  readonly isUnoptimized: boolean;
  /** Runs the action after the delay. */
  after(delayNs: number, act: () => void): void;
  /** Runs the action after the delay. Returns a function that cancels it. */
  timer(delayNs: number, act: () => void): () => void;
  /**
   * Schedules quiet actions, which neither settle a promise nor start anything that awaits one, so
   * the next event can run immediately. Most actions are quiet, and draining the microtask queue is
   * expensive.
   */
  readonly quietly: Pick<Simulation, 'after' | 'timer'>;
  /** A quiet action must call this if it settles a promise after all. */
  markPromisesPending(): void;
  /** Runs the action after the current event, before time advances. */
  soon(act: () => void): void;
  /** Runs the next event, in a simulation without promises. */
  step(): void;
  /** Disposes of a real resource when `run` ends, also if an event throws and the work never does. */
  use(resource: Disposable): void;
}

export interface SimulationOptions {
  readonly trace?: Trace | undefined;
  /** Called when a fault acts, with the time of the simulation. */
  readonly onAct?: ((act: ProposedAct, timeNs: number) => void) | undefined;
  /**
   * Drains promises after quiet events too, and copies immutable messages too. The run is slower and
   * must be identical; otherwise an event is wrongly marked as quiet, or a message is mutated.
   */
  readonly isUnoptimized?: boolean;
}

/** Yield to Node.js after this many consecutive quiet events. */
const maxQuietEvents = 64;

/**
 * A simulation with more pending events than this produces them faster than it handles them, and
 * would never end.
 */
const maxPendingEvents = 1_000_000;

/** Creates a deterministic discrete-event simulation with a virtual clock. */
export function createSimulation({
  trace,
  onAct,
  isUnoptimized = false,
}: SimulationOptions = {}): Simulation {
  const queue = createEventQueue();
  const ready = createActionQueue();
  const resources = new DisposableStack();
  const observers = new Observers();
  let nowNs = 0;
  let events = 0;
  /** Whether promise callbacks may be pending. */
  let hasPendingPromises = true;

  const createScheduler = (isQuiet: boolean): Pick<Simulation, 'after' | 'timer'> => {
    // Round up, so that a timer never fires before its fractional deadline.
    const dueNs = (delayNs: number): number => nowNs + Math.max(0, Math.ceil(delayNs));
    return {
      after: (delayNs, act) => queue.add(dueNs(delayNs), act, isQuiet),
      timer(delayNs, act) {
        const event = queue.addTimer(dueNs(delayNs), act, isQuiet);
        return () => queue.cancel(event);
      },
    };
  };
  const { after, timer } = createScheduler(false);

  /** Runs one event and all actions that are due before time advances. */
  const step = (): void => {
    hasPendingPromises = true;
    // Work that promises added after the last event belongs to the time of that event.
    if (ready.doAll()) return;
    const event = queue.take();
    if (event === undefined) {
      throw new Error('the simulation cannot go on: it waits for something outside virtual time');
    }
    nowNs = event.timeNs;
    hasPendingPromises = isUnoptimized || !event.isQuiet;
    events++;
    trace?.event(events, nowNs);
    event.act();
    ready.doAll();
    // An observer may abort the run.
    if (observers.callIfDue(nowNs)) hasPendingPromises = true;
    if (queue.size() > maxPendingEvents) {
      throw new Error(`expected at most ${maxPendingEvents} pending events, got ${queue.size()}`);
    }
  };

  return {
    clock: withSleep({ nowNs: () => nowNs, after: (delayMs, act) => timer(delayMs * 1e6, act) }),
    nowNs: () => nowNs,
    events: () => events,
    observe: (intervalMs, act) => observers.add(nowNs, intervalMs * 1e6, act),
    trace,
    ...createActGate((act) => onAct?.(act, nowNs)),
    isUnoptimized,
    after,
    timer,
    quietly: createScheduler(true),
    markPromisesPending: () => void (hasPendingPromises = true),
    soon: (act) => ready.add(act),
    step,
    use: (resource) => void resources.use(resource),
    async run(work) {
      using _resources = resources;
      let isOver = false;
      const result = work().finally(() => (isOver = true));
      // Nothing awaits the result yet, so prevent an unhandled rejection.
      result.catch(() => undefined);
      await runSteps(() => {
        for (let quiet = 0; !isOver && quiet < maxQuietEvents; quiet++) {
          step();
          if (hasPendingPromises) break;
        }
        return isOver;
      });
      return await result;
    },
  };
}

/** Creates a FIFO queue of actions. Its array is reused, because every event adds some. */
function createActionQueue(): { add(act: () => void): void; doAll(): boolean } {
  const waiting: ((() => void) | undefined)[] = [];
  let first = 0;
  let end = 0;
  return {
    add: (act) => void (waiting[end++] = act),
    /** Runs all actions, including those added meanwhile. Returns false if there were none. */
    doAll() {
      if (end === 0) return false;
      while (first < end) {
        const act = waiting[first];
        waiting[first++] = undefined;
        act?.();
      }
      first = 0;
      end = 0;
      return true;
    },
  };
}

/** Number of immediates queued at once. Node.js polls for I/O after each batch. */
const immediatesPerBatch = 64;

/**
 * Calls `step` until it returns true, draining the microtask queue between calls. Node.js
 * guarantees that between two immediates, which are the simulator's only use of the real event
 * loop.
 */
function runSteps(step: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    const turn = (): void => {
      if (isOver) return;
      try {
        isOver = step();
        if (isOver) resolve();
      } catch (error) {
        isOver = true;
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    };
    const scheduleBatch = (): void => {
      turn();
      if (isOver) return;
      for (let count = 1; count < immediatesPerBatch; count++) setImmediate(turn);
      setImmediate(scheduleBatch);
    };
    setImmediate(scheduleBatch);
  });
}

function createActGate(
  onAct: (act: ProposedAct) => void,
): Pick<Simulation, 'admitAct' | 'limitActs'> {
  let actsLeft = Infinity;
  return {
    admitAct(act) {
      if (actsLeft <= 0) return false;
      actsLeft--;
      onAct(act);
      return true;
    },
    limitActs(count) {
      actsLeft = count;
    },
  };
}
