// A livelock, such as a snapshot that is sent again and again, runs as fast as its messages travel,
// and a virtual minute of it can take several real ones. Slower links make it cheap to wait out.
import type { RunContext } from '../../run-context.ts';

const sampleMs = 200;
const minEventsPerMs = 0.4;
/** A shorter burst may be an election, or a round of heartbeats. */
const minBusySamples = 3;
/** Catching up is busy too, but its work is bounded by what the clients did, and runs at full speed. */
const catchUp = { minEvents: 10_000, eventsPerOperation: 30 };
/** Like the distance between regions, and too short to cause an election. */
const delay = { elections: 1 / 40, maxMs: 50 };
/** After this many slow samples, one at full speed shows whether the livelock is over. */
const maxSlowSamples = 50;

type Context = Pick<RunContext, 'test' | 'cluster' | 'recorder'>;

/** Delays the messages between simulated programs while they stay busy and no operation succeeds. */
export class LivelockThrottle implements Disposable {
  /** For how long slow links have held back a livelock, which resumed on fast ones. */
  throttledMs = 0;
  /** For how long the links have been slow, whether or not that held back a livelock. */
  slowMs = 0;
  /** While it is set, the links are fast from the next sample on. */
  isSuspended = false;
  readonly #context: Context;
  #spareEvents: number;
  #busySamples = 0;
  /** The current period with slow links, or the one that has just ended. */
  #slow: { samples: number; events: number } | undefined;
  #cancel: (() => void) | undefined;

  constructor(context: Context) {
    const { ok, info } = context.recorder.counts;
    this.#context = context;
    this.#spareEvents = Math.max(catchUp.minEvents, catchUp.eventsPerOperation * (ok + info));
    // A declared time to recover assumes the usual links.
    const isDeclared = context.test.system.traits?.recoveryTimeoutMs !== undefined;
    if (!isDeclared && context.cluster.network.setExtraDelay !== undefined) this.#takeSample();
  }

  [Symbol.dispose](): void {
    this.#cancel?.();
    this.#context.cluster.network.setExtraDelay?.(0);
  }

  #takeSample(): void {
    const { test, cluster, recorder } = this.#context;
    if (this.isSuspended) this.#slow = undefined;
    const slow = this.#slow;
    const isSlow = slow !== undefined && slow.samples < maxSlowSamples;
    const delayMs = Math.min(delay.maxMs, delay.elections * (test.plan.electionMs ?? 0));
    cluster.network.setExtraDelay?.(isSlow ? delayMs : 0);
    const before = { events: countEvents(this.#context), ok: recorder.counts.ok };
    this.#cancel = test.clock.after(sampleMs, () => {
      const events = countEvents(this.#context) - before.events;
      if (isSlow) this.slowMs += sampleMs;
      if (recorder.counts.ok > before.ok) this.#slow = undefined;
      else if (isSlow) this.#slow = { samples: slow.samples + 1, events: slow.events + events };
      else this.#addFastSample(events);
      this.#takeSample();
    });
  }

  #addFastSample(events: number): void {
    const slow = this.#slow;
    this.#slow = undefined;
    if (events < minEventsPerMs * sampleMs) {
      this.#busySamples = 0;
      return;
    }
    // Heartbeats and other timers are as busy on slow links.
    if (slow !== undefined && events > 2 * (slow.events / slow.samples))
      this.throttledMs += slow.samples * sampleMs;
    this.#spareEvents -= events;
    this.#busySamples++;
    if (this.#spareEvents < 0 && this.#busySamples >= minBusySamples)
      this.#slow = { samples: 0, events: 0 };
  }
}

export function countEvents({ test }: Pick<RunContext, 'test'>): number {
  return test.world.time?.events?.() ?? 0;
}
