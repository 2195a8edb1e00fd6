// Makes a livelock cheap to wait out.
//
// A livelock, such as a snapshot that is sent again and again, runs as fast as its messages travel,
// and a virtual minute of it can take several real ones. Slower links reduce the messages per
// virtual second, and so the CPU time.
//
// The delay must not cause an outage itself. A replica that is catching up looks as busy as one in
// a livelock, so the nodes first get a budget of work at full speed. The links are also fast again
// as soon as an operation succeeds, and for one sample after each slow period.
import type { RunContext } from '../../run-context.ts';
import { getRecoveryPolicy } from '../../recovery-policy.ts';

/** The throttle counts the events of the simulator in samples of this length. */
const sampleMs = 200;
/**
 * A sample with at least this rate of events is busy. With a lower limit, the heartbeats of more
 * programs would count as busy. With a higher one, a slow livelock would run at its full cost.
 */
const minEventsPerMs = 0.4;
/**
 * The links are slowed only after this many busy samples in a row. A shorter burst may be an
 * election, or a round of heartbeats.
 */
const minBusySamples = 3;
/**
 * The budget of events at full speed. The work of catching up is bounded by what the clients did,
 * so the budget grows with their operations. If it is too small, a correct replica catches up over
 * slow links and may miss the end of the wait. If it is too large, each livelock costs that much
 * more CPU time.
 */
const catchUp = { minEvents: 10_000, eventsPerOperation: 30 };
/**
 * The delay of each message, as a fraction of the program's election time, up to a limit. It is
 * like the distance between regions, and too short to cause an election.
 */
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
    const { throttlesLivelock } = getRecoveryPolicy(context.test);
    if (throttlesLivelock && context.cluster.programs !== undefined) this.#takeSample();
  }

  [Symbol.dispose](): void {
    this.#cancel?.();
    this.#context.cluster.programs?.setExtraDelay(0);
  }

  #takeSample(): void {
    const { test, cluster, recorder } = this.#context;
    if (this.isSuspended) this.#slow = undefined;
    const slow = this.#slow;
    const isSlow = slow !== undefined && slow.samples < maxSlowSamples;
    const delayMs = Math.min(delay.maxMs, delay.elections * (test.plan.electionMs ?? 0));
    cluster.programs?.setExtraDelay(isSlow ? delayMs : 0);
    const before = { events: countEvents(this.#context), ok: recorder.counts.ok };
    this.#cancel = test.clock.after(sampleMs, () => {
      const events = countEvents(this.#context) - before.events;
      // Without a measured election, no delay is known to be safe.
      if (isSlow && delayMs > 0) this.slowMs += sampleMs;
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
    // Timers, such as heartbeats, are as busy on slow links as on fast ones. Only work that more than
    // doubles on fast links was driven by messages, and so was held back.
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
