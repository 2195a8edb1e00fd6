import type { Rng } from '../../../../core/math/rng.ts';
import type { Simulation } from '../../virtual-time.ts';
import type { Flow } from './ip.ts';

type Queue = { readonly heldNs: number; readonly deliver: () => void }[];

/**
 * Holds packets at their receivers, and later delivers them piece by piece. A program would otherwise
 * read a whole backlog in one turn, and learn what it has missed before it can act on older messages.
 */
export class Backlog {
  readonly #time: Simulation;
  readonly #queues = new Map<Flow, Queue>();
  #isHeld: ((flow: Flow) => boolean) | undefined;
  #sinceNs = 0;

  constructor(time: Simulation) {
    this.#time = time;
  }

  /** Delivers a packet that has arrived, unless it is held or has to wait for earlier ones. */
  receive(flow: Flow, deliver: () => void): void {
    const heldNs = this.#time.nowNs();
    const queue = this.#queues.get(flow);
    if (queue !== undefined) queue.push({ heldNs, deliver });
    else if (this.#isHeld?.(flow) !== true) deliver();
    else this.#queues.set(flow, [{ heldNs, deliver }]);
  }

  /** Begins to hold some flows. */
  hold(isHeld: (flow: Flow) => boolean): void {
    this.flush();
    this.#isHeld = isHeld;
    this.#sinceNs = this.#time.nowNs();
  }

  /** Holds other flows from now on. It delivers the backlog of those that are no longer held. */
  holdInstead(isHeld: (flow: Flow) => boolean): void {
    const released = [...this.#queues].filter(([flow]) => !isHeld(flow));
    this.#isHeld = isHeld;
    for (const [flow] of released) this.#queues.delete(flow);
    const packets = released.flatMap(([, queue]) => queue.splice(0));
    for (const { deliver } of packets) deliver();
  }

  /**
   * Delivers the backlog within about twice this time. Each flow between nodes repeats its timing,
   * compressed and with a lag of its own. The newest clients come first, because only a request that
   * began late can show that a node is out of date.
   */
  release(spanMs: number, rng: Rng): void {
    const nowNs = this.#time.nowNs();
    const scale = Math.min(0.5, (1e6 * spanMs) / Math.max(1, nowNs - this.#sinceNs));
    this.#isHeld = undefined;
    for (const [flow, queue] of this.#queues) {
      const lagNs = 1e6 * spanMs * rng.float();
      const latestNs = queue.at(-1)?.heldNs ?? nowNs;
      this.#drain(flow, queue, (heldNs) =>
        flow.from.node === null
          ? nowNs + scale * (nowNs - latestNs)
          : nowNs + lagNs + scale * (heldNs - this.#sinceNs),
      );
    }
  }

  /** Stops holding, and delivers everything now. */
  flush(): void {
    const packets = [...this.#queues.values()].flatMap((queue) => queue.splice(0));
    this.#isHeld = undefined;
    this.#queues.clear();
    for (const { deliver } of packets) deliver();
  }

  #drain(flow: Flow, queue: Queue, getDueNs: (heldNs: number) => number): void {
    const [next] = queue;
    if (next === undefined) {
      if (this.#queues.get(flow) === queue) this.#queues.delete(flow);
      return;
    }
    this.#time.quietly.after(getDueNs(next.heldNs) - this.#time.nowNs(), () => {
      queue.shift()?.deliver();
      this.#drain(flow, queue, getDueNs);
    });
  }
}
