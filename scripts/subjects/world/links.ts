import type { Link, LinkTraffic, Network } from '../../../core/cluster/cluster.ts';
import type { Clock } from '../../../core/time/clock.ts';

interface LinkOptions {
  readonly nodes: readonly string[];
  readonly clock: Clock;
  /** How long it takes to change the links. */
  readonly changeMs: number;
  /** Whether a node sends heartbeats to its peers now. */
  readonly isSending: (node: string) => boolean;
  readonly onChange: (cut: readonly Link[]) => void;
}

type Counter = Link & { delivered: number; blocked: number };

const heartbeatMs = 50;

/**
 * The links between a subject's nodes. They carry no messages, because one program stands for all nodes. They
 * count the heartbeats that real nodes would send, from which dtest learns that a partition had an effect.
 */
export class Links implements Network {
  readonly #options: LinkOptions;
  readonly #counters: readonly Counter[];
  #cut: readonly Link[] = [];
  #countedBeats = 0;

  constructor(options: LinkOptions) {
    const { nodes } = options;
    this.#options = options;
    this.#counters = nodes.flatMap((from) =>
      nodes.filter((to) => to !== from).map((to) => ({ from, to, delivered: 0, blocked: 0 })),
    );
  }

  isCut(from: string, to: string): boolean {
    return this.#cut.some((link) => link.from === from && link.to === to);
  }

  /** Counts the heartbeats so far. It must be called before a node begins or ceases to send them. */
  countHeartbeats(): readonly LinkTraffic[] {
    const { clock, isSending } = this.#options;
    const beats = Math.floor(clock.nowNs() / 1e6 / heartbeatMs) - this.#countedBeats;
    this.#countedBeats += beats;
    for (const counter of this.#counters) {
      if (!isSending(counter.from)) continue;
      counter[this.isCut(counter.from, counter.to) ? 'blocked' : 'delivered'] += beats;
    }
    return this.#counters;
  }

  readonly apply: Network['apply'] = async ({ cut }) => {
    const { clock, changeMs, onChange } = this.#options;
    this.countHeartbeats();
    this.#cut = cut;
    onChange(cut);
    await clock.sleep(changeMs);
    return {
      appliedMs: 0,
      verifiedMs: changeMs,
      probes: this.#counters.length,
      mechanism: 'memory',
    };
  };

  readonly dropped = (): Promise<number> => this.#sum('blocked');
  readonly carried = (): Promise<number> => this.#sum('delivered');
  readonly traffic = (): Promise<LinkTraffic[]> =>
    Promise.resolve(this.countHeartbeats().map((counter) => ({ ...counter })));

  #sum(field: 'delivered' | 'blocked'): Promise<number> {
    return Promise.resolve(this.countHeartbeats().reduce((sum, each) => sum + each[field], 0));
  }
}
