// The event loop of a simulated node. It keeps the order of Node.js, because any other order would
// produce failures that cannot happen: timers, I/O, immediates, and after each callback its ticks and
// microtasks until both queues are empty.
import type { Rng } from '../../../core/math/rng.ts';

type Callback = () => void;

export interface Timer {
  readonly callback: Callback;
  readonly delayMs: number;
  readonly repeats: boolean;
  /** Infinity unless the timer is pending. */
  dueMs: number;
}

export interface Immediate {
  /** Null once it is cleared. */
  callback: Callback | null;
}

export interface EventLoopOptions {
  readonly nowMs: () => number;
  /** The time from which a new timer counts. It is later than `nowMs` if the program has been busy. */
  readonly programMs: () => number;
  /** Runs the node's microtasks. */
  readonly drain: () => void;
  /** Called with what a callback threw. It throws to end the step. */
  readonly onUncaught: (error: unknown) => void;
  /** Requests a step, for work that was added outside of one. */
  readonly wake: () => void;
  readonly rng: Rng;
}

/** The chance that further immediates run at once. Otherwise time passes, and I/O can come first. */
const continueProbability = 0.9;

export class EventLoop {
  readonly #options: EventLoopOptions;
  /** Latest first. Of two with the same deadline, the older one runs first. */
  readonly #timers: Timer[] = [];
  #io: Callback[] = [];
  #immediates: Immediate[] = [];
  #ticks: Callback[] = [];
  #isRunning = false;

  constructor(options: EventLoopOptions) {
    this.#options = options;
  }

  /** Starts or restarts a timer. */
  startTimer(timer: Timer): void {
    this.stopTimer(timer);
    timer.dueMs = this.#options.programMs() + timer.delayMs;
    this.#timers.splice(this.#countLater(timer.dueMs), 0, timer);
    this.#wakeIfIdle();
  }

  stopTimer(timer: Timer): void {
    if (timer.dueMs === Infinity) return;
    this.#timers.splice(this.#timers.indexOf(timer, this.#countLater(timer.dueMs)), 1);
    timer.dueMs = Infinity;
  }

  addImmediate(immediate: Immediate): void {
    this.#immediates.push(immediate);
    this.#wakeIfIdle();
  }

  nextTick(callback: Callback): void {
    this.#ticks.push(callback);
    this.#wakeIfIdle();
  }

  /** Queues the callback of an I/O event. */
  post(callback: Callback): void {
    if (this.#io.push(callback) === 1) this.#options.wake();
  }

  /** Runs what is due. The input counts as an I/O event. */
  run(input?: Callback): void {
    this.#isRunning = true;
    this.#runTimers();
    const io = this.#io;
    this.#io = [];
    for (const callback of io) this.#call(callback);
    if (input !== undefined) this.#call(input);
    // A function of dtest's own context may have settled one of the node's promises.
    else if (io.length === 0) this.#settle();
    while (this.#immediates.length > 0) {
      const immediates = this.#immediates;
      this.#immediates = [];
      for (const { callback } of immediates) if (callback !== null) this.#call(callback);
      if (this.#immediates.length > 0 && this.#options.rng.float() >= continueProbability) break;
    }
    this.#isRunning = false;
  }

  wakeAt(): number {
    // A time that has already come would ask for another step in the same instant.
    if (this.#immediates.length > 0) return this.#options.nowMs() + 0.01;
    return this.#timers.at(-1)?.dueMs ?? Infinity;
  }

  #runTimers(): void {
    for (
      let timer;
      (timer = this.#timers.at(-1)) !== undefined && timer.dueMs <= this.#options.nowMs();
    ) {
      if (timer.repeats) this.startTimer(timer);
      else this.stopTimer(timer);
      this.#guard(timer.callback);
      // An interval that was not cleared goes behind the timers that its callback has started.
      if (timer.repeats && timer.dueMs !== Infinity) this.startTimer(timer);
      this.#settle();
    }
  }

  #call(callback: Callback): void {
    this.#guard(callback);
    this.#settle();
  }

  #settle(): void {
    do {
      while (this.#ticks.length > 0) {
        const ticks = this.#ticks;
        this.#ticks = [];
        for (const tick of ticks) this.#guard(tick);
      }
      this.#options.drain();
    } while (this.#ticks.length > 0);
  }

  #guard(callback: Callback): void {
    try {
      callback();
    } catch (error) {
      this.#options.onUncaught(error);
    }
  }

  #wakeIfIdle(): void {
    if (!this.#isRunning) this.#options.wake();
  }

  /** Counts the timers with a later deadline, by binary search. */
  #countLater(dueMs: number): number {
    let [low, high] = [0, this.#timers.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#timers[middle] as Timer).dueMs > dueMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
