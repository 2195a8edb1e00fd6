import type { Clock } from '../../core/time/clock.ts';
import type { Link, Release, TrafficHold } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

/** The pause between rounds if nothing can be delivered. */
const idleMs = 4;

const nameLink = ({ from, to }: Link): string => `${from} ${to}`;

/**
 * Forwards the traffic between nodes in rounds, so that a fault can begin after a node has sent a
 * message and before it arrives. All that a link gets in one round counts as one message.
 */
export class HeldLinks {
  readonly #hold: TrafficHold;
  readonly #clock: Clock;
  /** The links with undelivered data. */
  readonly #waiting = new Map<string, Link>();
  readonly #releases: Release[] = [];
  #isCut: (link: Link) => boolean = () => false;
  /** The last round that has ended. */
  round = -1;

  constructor(hold: TrafficHold, clock: Clock) {
    this.#hold = hold;
    this.#clock = clock;
  }

  /** Delivers what waits on open links, and resolves with the messages that were sent meanwhile. */
  async advance(): Promise<readonly Link[]> {
    for (const [name, link] of this.#waiting) {
      if (this.isCut(link)) continue;
      this.deliver(link, this.round);
      this.#waiting.delete(name);
    }
    if (this.#releases.length === 0) await this.#clock.sleep(idleMs);
    const sent = await this.#hold.advance(this.#releases.splice(0));
    this.round++;
    for (const link of sent) this.#waiting.set(nameLink(link), link);
    return sent;
  }

  /** Lets the data up to a round arrive, even over a link that is cut by then. */
  deliver(link: Link, round: number): void {
    this.#releases.push({ ...link, round, isLost: false });
  }

  /** Discards what the current cut has stopped, and resets those connections. */
  loseStopped(): void {
    for (const link of this.#waiting.values()) {
      if (this.isCut(link)) this.#releases.push({ ...link, round: this.round, isLost: true });
    }
  }

  /** Replaces the cut. Each side communicates only internally, and so do the remaining nodes. */
  cut(sides: readonly (readonly NodeId[])[]): void {
    this.cutLinks(({ from, to }) =>
      sides.some((side) => side.includes(from) !== side.includes(to)),
    );
  }

  /** Replaces the cut with any set of directed links. */
  cutLinks(isCut: (link: Link) => boolean): void {
    this.#isCut = isCut;
  }

  isCut(link: Link): boolean {
    return this.#isCut(link);
  }
}
