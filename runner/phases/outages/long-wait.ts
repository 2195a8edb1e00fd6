// Decides how long a healed cluster may take to recover before its outage counts as lasting.
//
// A lasting outage of a simulated program is a violation, so the wait must outlast every back-off
// of a correct program. That is cheap while the nodes sleep, because virtual time then jumps ahead.
// Each phase first uses its own deadline, and then calls `extend` between further attempts. All
// phases share one wait, which counts from the last fault.
//
// The wait ends early in two cases, both to save CPU time: the run has a violation already, or the
// nodes are in a livelock. If dtest has slowed the links meanwhile (livelock-throttle.ts), the last
// attempt is made on fast ones, so that dtest's own delay is not mistaken for an outage.
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isRunViolated } from '../../live-check.ts';
import type { LongWait, RunContext } from '../../run-context.ts';
import { restartFailedProcesses } from './failed-processes.ts';
import { findLastFault } from './late-faults.ts';
import { LivelockThrottle, countEvents } from './livelock-throttle.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import type { ObservedOutage } from '../../findings/observation.ts';
import { getRecoveryPolicy, oneBackOffWaitMs } from '../../recovery-policy.ts';
import { signatures } from '../../../core/verdict/signatures.ts';

/**
 * A cluster that has this many simulator events without load is hardly backing off, and is costly
 * to simulate. It gets a shorter wait, which still outlasts one back-off of 120 s. With a lower
 * `minEventsPerMs`, heartbeats alone would shorten the wait. With a higher one, a slow livelock
 * would be simulated for the whole ten minutes.
 */
const livelock = { minWaitMs: oneBackOffWaitMs, minEventsPerMs: 1 };
/**
 * The time on fast links before the last attempt, which allows for a few elections. A program that
 * gives up a request between its nodes after 12 ms cannot recover while its links are slow, and its
 * heartbeats can look like a livelock.
 */
const fastAttempt = { elections: 3, minMs: 3000 };
/**
 * The first pauses between attempts. Later ones are a quarter of the time so far, so that a long
 * outage costs few attempts.
 */
const minPauseMs = 2000;
/** With so many cheap looks, the time of a recovery is known to within 2 %. */
const looksPerPause = 12;

export class RecoveryWait implements LongWait, Disposable {
  readonly outages: ObservedOutage[] = [];
  readonly failedUpdateNs = new Map<NodeId, number>();
  wasCutShort = false;
  readonly #context: RunContext;
  readonly #isViolated: () => Promise<boolean>;
  readonly #totalMs: number;
  readonly #startNs: number;
  readonly #startEvents: number;
  readonly #throttle: LivelockThrottle;
  #hasLivelock = false;
  #fastAttemptNs = -Infinity;
  /** The outages for which dtest last restarted processes, and the ID of the last of those restarts. */
  #restarts: { readonly outages: readonly ObservedOutage[]; readonly faultId: number } | undefined;

  constructor(context: RunContext, isViolated = (): Promise<boolean> => isRunViolated(context)) {
    this.#context = context;
    this.#isViolated = isViolated;
    this.#startNs = context.recorder.nowNs();
    this.#startEvents = countEvents(context);
    this.#throttle = new LivelockThrottle(context);
    this.#totalMs = getRecoveryPolicy(context.test).longWaitMs;
  }

  get elapsedMs(): number {
    return (this.#context.recorder.nowNs() - this.#getBeginNs()) / 1e6;
  }

  get isOver(): boolean {
    return this.#isTimeUp() && !this.#needsFastAttempt() && !this.#lacksRestart();
  }

  get slowLinksMs(): number {
    return this.#throttle.slowMs;
  }

  async extend(hasRecovered?: () => Promise<boolean>): Promise<boolean> {
    const { test, meter, recorder, earlyStop } = this.#context;
    const { signal } = earlyStop;
    this.#throttle.isSuspended = false;
    if (this.#totalMs === 0 || signal.aborted) return false;
    // The wait could only add an outage to the violation, at the price of most of the run's CPU time.
    if (getNodeKind(test.plan) === 'program' && !this.isOver)
      this.wasCutShort ||= await this.#isViolated();
    if (this.wasCutShort || this.#lacksRestart()) return false;
    await this.#restartFailedProcesses();
    const isOver = this.isOver;
    const isTimeUp = this.#isTimeUp();
    if (isTimeUp) this.#fastAttemptNs = recorder.nowNs();
    if (isOver || this.#lacksRestart()) return false;
    meter.say(`waiting up to ${this.#totalMs / 1000} s for the cluster to recover`);
    this.#throttle.isSuspended = isTimeUp;
    await this.#pause(hasRecovered);
    return !signal.aborted;
  }

  [Symbol.dispose](): void {
    this.#throttle[Symbol.dispose]();
  }

  /** A look takes time if requests hang, which must not lengthen the pause. */
  async #pause(hasRecovered: (() => Promise<boolean>) | undefined): Promise<void> {
    const { test, observer, recorder, earlyStop } = this.#context;
    let leftMs = this.#getPauseMs();
    const intervalMs = hasRecovered === undefined ? leftMs : leftMs / looksPerPause;
    const endNs = recorder.nowNs() + leftMs * 1e6;
    while (leftMs > 0 && !earlyStop.signal.aborted) {
      const isLast = leftMs < 2 * intervalMs;
      const restMs = isLast ? leftMs : intervalMs;
      observer.restFor(restMs);
      await test.clock.sleep(restMs, earlyStop.signal);
      if (isLast || (await hasRecovered?.()) === true) return;
      leftMs = (endNs - recorder.nowNs()) / 1e6;
    }
  }

  async #restartFailedProcesses(): Promise<void> {
    const context = this.#context;
    const outages = await restartFailedProcesses(context, this);
    this.outages.push(...outages);
    if (outages.length > 0) this.#restarts = { outages, faultId: findLastFault(context).maxId };
    else if (this.isOver && this.#restarts?.faultId === findLastFault(context).maxId)
      this.#withdrawDoubts(this.#restarts.outages);
  }

  /** The outage has outlasted the restart too. It is reported as lasting, and need not be a doubt as well. */
  #withdrawDoubts(outages: readonly ObservedOutage[]): void {
    for (const outage of outages.filter(
      ({ signature }) => signature === signatures.stuckAfterDiskError,
    ))
      this.outages.splice(this.outages.indexOf(outage), 1);
    this.#restarts = undefined;
  }

  /** Whether a process may need a restart that it cannot get, so that no wait could show a lasting outage. */
  #lacksRestart(): boolean {
    return this.outages.some(({ seen }) => seen.form === 'after-disk-error' && !seen.wasRestarted);
  }

  #isTimeUp(): boolean {
    const { elapsedMs } = this;
    return elapsedMs >= this.#totalMs || (elapsedMs >= livelock.minWaitMs && this.#isLivelock());
  }

  #needsFastAttempt(): boolean {
    return this.#throttle.slowMs > 0 && this.#fastAttemptNs < this.#getBeginNs();
  }

  #getBeginNs(): number {
    return Math.max(this.#startNs, findLastFault(this.#context).timeNs);
  }

  #getPauseMs(): number {
    const { electionMs = 0 } = this.#context.test.plan;
    if (this.#isTimeUp()) return Math.max(fastAttempt.minMs, fastAttempt.elections * electionMs);
    const { elapsedMs } = this;
    return Math.min(Math.max(minPauseMs, elapsedMs / 4), this.#totalMs - elapsedMs + 1);
  }

  /**
   * Slow links lower the rate of events, so a livelock also counts if they have held it back for
   * half of the wait.
   */
  #isLivelock(): boolean {
    const { test, recorder } = this.#context;
    if (!getRecoveryPolicy(test).throttlesLivelock) return false;
    const waitedMs = (recorder.nowNs() - this.#startNs) / 1e6;
    const events = countEvents(this.#context) - this.#startEvents;
    this.#hasLivelock ||=
      events > livelock.minEventsPerMs * waitedMs || this.#throttle.throttledMs > waitedMs / 2;
    return this.#hasLivelock;
  }
}
