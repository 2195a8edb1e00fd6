import type { Clock } from '../../core/time/clock.ts';
import type { Link, Release, TrafficHold } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

interface Packet {
  readonly round: number;
  readonly deliver: () => void;
  readonly reset: (() => void) | undefined;
}

const roundMs = 1;

/** Holds the data between simulated nodes just before it arrives, for the ambushes that real nodes have too. */
export class SimulatedHold implements TrafficHold {
  readonly #clock: Clock;
  readonly #queues = new Map<string, { readonly link: Link; readonly packets: Packet[] }>();
  #round = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isActive(): boolean {
    return this.#queues.size > 0;
  }

  /** Delivers a packet unless its link is held. `reset` ends its connection if the packet is discarded. */
  receive(from: NodeId | null, to: NodeId | null, deliver: () => void, reset?: () => void): void {
    const queue = this.#queues.size === 0 ? undefined : this.#queues.get(`${from} ${to}`);
    if (queue === undefined) deliver();
    else queue.packets.push({ round: this.#round, deliver, reset });
  }

  prepare(): Promise<void> {
    return Promise.resolve();
  }

  begin(links: readonly Link[]): Promise<void> {
    this.#round = 0;
    for (const link of links) this.#queues.set(`${link.from} ${link.to}`, { link, packets: [] });
    return Promise.resolve();
  }

  async advance(releases: readonly Release[]): Promise<readonly Link[]> {
    for (const { from, to, round, isLost } of releases) {
      const packets = this.#queues.get(`${from} ${to}`)?.packets ?? [];
      const dueCount = packets.findLastIndex((packet) => packet.round <= round) + 1;
      for (const { deliver, reset } of packets.splice(0, dueCount)) (isLost ? reset : deliver)?.();
    }
    await this.#clock.sleep(roundMs);
    const ended = this.#round++;
    return [...this.#queues.values()]
      .filter(({ packets }) => packets.at(-1)?.round === ended)
      .map(({ link }) => link);
  }

  end(): Promise<void> {
    const waiting = [...this.#queues.values()].flatMap(({ packets }) => packets);
    this.#queues.clear();
    for (const { deliver } of waiting) deliver();
    return Promise.resolve();
  }
}
