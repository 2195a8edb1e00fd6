import type { SlowPart } from '../../../core/faults/ambush.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Simulation } from '../virtual-time.ts';

export interface Slowdown {
  readonly part: SlowPart;
  /** One in this many threads that reach the part is held. */
  readonly oneIn: number;
  readonly maxThreads: number;
  readonly durationMs: number;
  /** Each thread is held up to this much longer. It then acts on what it knew before, in a node that has moved on. */
  readonly maxLagMs: number;
}

/** Holds some threads of a machine at one kind of place, while the others go on. */
export class SlowParts {
  /** Whether the stalls that the seed adds in the background have ended too. */
  isCalm = false;
  /** How many threads have been held so far. */
  heldThreads = 0;
  readonly #time: Simulation;
  readonly #rng: Rng;
  readonly #reached = new Set<SlowPart>();
  readonly #tried = new Set<SlowPart>();
  #slowdown: Slowdown | undefined;
  #endNs = 0;
  #threadsLeft = 0;

  constructor(time: Simulation, rng: Rng) {
    this.#time = time;
    this.#rng = rng;
  }

  begin(slowdown: Slowdown): void {
    this.#slowdown = slowdown;
    this.#tried.add(slowdown.part);
    this.#endNs = this.#time.nowNs() + 1e6 * slowdown.durationMs;
    this.#threadsLeft = slowdown.maxThreads;
  }

  /** Holds no further threads. */
  end(): void {
    this.#threadsLeft = 0;
  }

  /** The part at which a thread may be held now. */
  get current(): SlowPart | undefined {
    const isActive = this.#threadsLeft > 0 && this.#time.nowNs() < this.#endNs;
    return isActive ? this.#slowdown?.part : undefined;
  }

  /** Whether a thread may reach a part. A program reports its locks and channels only while they are slow. */
  mayReach(part: SlowPart): boolean {
    const isUnknown = (part === 'lock' || part === 'channel') && !this.#tried.has(part);
    return isUnknown || this.#reached.has(part);
  }

  /** Returns how long a thread that has reached a part is held. It is usually 0. */
  drawHoldMs(part: SlowPart): number {
    this.#reached.add(part);
    if (this.#slowdown === undefined || this.current !== part) return 0;
    const { oneIn, maxLagMs } = this.#slowdown;
    if (this.#rng.float() * oneIn >= 1) return 0;
    this.#threadsLeft--;
    this.heldThreads++;
    return (this.#endNs - this.#time.nowNs()) / 1e6 + this.#rng.float() * maxLagMs;
  }
}
