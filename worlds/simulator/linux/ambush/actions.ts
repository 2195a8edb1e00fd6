import { type AmbushMove, type SlowPart, slowParts } from '../../../../core/faults/ambush.ts';
import type { Rng } from '../../../../core/math/rng.ts';
import type { Sweep } from '../../../../core/simulation/storage-calls.ts';
import type { Simulation } from '../../virtual-time.ts';
import type { LinuxMachine } from '../machine.ts';
import type { Backlog } from '../network/backlog.ts';
import type { Flow } from '../network/ip.ts';

export interface AmbushOptions {
  readonly time: Simulation;
  readonly backlog: Backlog;
  readonly rng: Rng;
  readonly electionMs: number;
  readonly seed: number;
  readonly sweep?: Sweep | undefined;
}

export type Target = Pick<
  LinuxMachine,
  'id' | 'note' | 'record' | 'crash' | 'suspend' | 'wake' | 'slowParts' | 'getExit'
>;

/** Durations to choose from, in elections. */
const lengths = {
  down: [0, 0, 0.3, 1.5],
  held: [0.5, 1.5, 2, 2.5],
  stalled: [0.1, 0.5, 1.5, 2.5],
  backlog: [0.05, 0.2],
  lag: [0.2, 0.5],
  rest: [0, 0.2, 0.5],
  afterError: [0.1, 0.2, 0.5, 1.5],
} as const;

/** Injects the faults of an ambush, and heals each after a time. */
export class AmbushActions {
  readonly #options: AmbushOptions;
  readonly #victims = new Set<Target>();
  readonly #cancelTimers: (() => void)[] = [];

  constructor(options: AmbushOptions) {
    this.#options = options;
  }

  /** Returns how long the fault lasts. */
  inject({ shape, slowPart }: AmbushMove, machine: Target, why: string): number {
    this.#victims.add(machine);
    if (shape === 'kill' || shape === 'power') {
      const downMs = this.drawMs('down');
      machine.crash({ why, losesPower: shape === 'power', staysDown: downMs > 0 });
      this.schedule(downMs, () => machine.wake());
      return downMs;
    }
    const heldMs = this.drawMs(shape === 'stall' ? 'stalled' : 'held');
    const slowMs = slowPart === undefined ? 0 : this.#slowDown(machine, slowPart, heldMs, why);
    if (shape === 'stall') return slowMs;
    const isHeld = shape === 'pause' ? pause(machine, why) : this.#isolate(machine, why);
    return Math.max(slowMs, this.#holdFlows(machine, isHeld, heldMs));
  }

  /** A thread that is being held still waits for its time. */
  healAll(): void {
    for (const cancel of this.#cancelTimers.splice(0)) cancel();
    for (const machine of this.#victims) {
      machine.wake();
      machine.slowParts.end();
    }
    this.#victims.clear();
    this.#options.backlog.flush();
  }

  /** Acts after a time, unless the ambush ends first. */
  schedule(delayMs: number, act: () => void): void {
    this.#cancelTimers.push(this.#options.time.timer(1e6 * delayMs, act));
  }

  drawMs(what: keyof typeof lengths): number {
    const { rng, electionMs } = this.#options;
    return electionMs * rng.pick<number>(lengths[what]);
  }

  #isolate(machine: Target, why: string): (flow: Flow) => boolean {
    const { id } = machine;
    // What the node has just sent may still get out.
    const canSend = this.#options.rng.float() < 0.5;
    machine.note(`${canSend ? 'cut off from incoming messages' : 'cut off'} (${why})`);
    return ({ from, to }) =>
      from.hasLinkTo(to) && (to.node === id || (from.node === id && !canSend));
  }

  #slowDown(machine: Target, part: SlowPart, durationMs: number, why: string): number {
    const { rng } = this.#options;
    const oneIn = rng.pick([1, 2, 4]);
    machine.note(`${slowParts[part]} for ${Math.round(durationMs)} ms (${why})`);
    if (part === 'connection') {
      let packetsLeft = oneIn;
      const isChosen = ({ from, to }: Flow): boolean =>
        from.hasLinkTo(to) && [from.node, to.node].includes(machine.id) && --packetsLeft === 0;
      return this.#holdFlows(machine, isChosen, durationMs);
    }
    const maxLagMs = this.drawMs('lag');
    const maxThreads = rng.pick([1, Infinity, Infinity]);
    machine.slowParts.begin({ part, oneIn, maxThreads, durationMs, maxLagMs });
    return durationMs + maxLagMs;
  }

  #holdFlows(machine: Target, isHeld: (flow: Flow) => boolean, heldMs: number): number {
    const { backlog, rng } = this.#options;
    const spanMs = this.drawMs('backlog');
    backlog.hold(isHeld);
    this.schedule(heldMs, () => {
      machine.wake();
      machine.note('its backlog arrives piece by piece');
      backlog.release(spanMs, rng);
    });
    return heldMs + 2 * spanMs;
  }
}

function pause(machine: Target, why: string): (flow: Flow) => boolean {
  machine.suspend(why);
  return ({ from, to }) => to.node === machine.id && from !== to;
}
