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
import { restartsNodes } from '../../../core/faults/nemesis.ts';
import { judge } from '../../findings/judge.ts';
import { isRunViolated } from '../../live-check.ts';
import { type LongWait, type RunContext, getCircumstances } from '../../run-context.ts';
import { findLastFault, whileStopped } from './late-faults.ts';
import { LivelockThrottle, countEvents } from './livelock-throttle.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import type { ObservedOutage } from '../../findings/observation.ts';
import { getRecoveryPolicy, oneBackOffWaitMs } from '../../recovery-policy.ts';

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
const restartDowntimeMs = 200;

export class RecoveryWait implements LongWait, Disposable {
  readonly outages: ObservedOutage[] = [];
  wasCutShort = false;
  readonly #context: RunContext;
  readonly #isViolated: () => Promise<boolean>;
  readonly #totalMs: number;
  readonly #startNs: number;
  readonly #startEvents: number;
  readonly #throttle: LivelockThrottle;
  #hasLivelock = false;
  #fastAttemptNs = -Infinity;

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
    return this.#isTimeUp() && !this.#needsFastAttempt();
  }

  get slowLinksMs(): number {
    return this.#throttle.slowMs;
  }

  async extend(): Promise<boolean> {
    const { test, observer, meter, recorder, earlyStop } = this.#context;
    const { signal } = earlyStop;
    this.#throttle.isSuspended = false;
    if (this.#totalMs === 0 || signal.aborted) return false;
    // The wait could only add an outage to the violation, at the price of most of the run's CPU time.
    if (getNodeKind(test.plan) === 'program' && !this.isOver)
      this.wasCutShort ||= await this.#isViolated();
    if (this.wasCutShort) return false;
    await this.#restartFailedProcesses();
    const isOver = this.isOver;
    const isTimeUp = this.#isTimeUp();
    if (isTimeUp) this.#fastAttemptNs = recorder.nowNs();
    const needsRestart = this.outages.some(
      ({ seen }) => seen.form === 'after-disk-error' && !seen.wasRestarted,
    );
    if (isOver || needsRestart) return false;
    meter.say(`waiting up to ${this.#totalMs / 1000} s for the cluster to recover`);
    this.#throttle.isSuspended = isTimeUp;
    const pauseMs = this.#getPauseMs();
    observer.restFor(pauseMs);
    await test.clock.sleep(pauseMs, signal);
    return !signal.aborted;
  }

  [Symbol.dispose](): void {
    this.#throttle[Symbol.dispose]();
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

  /**
   * Restarts each process in which a fault has made a call fail. After a failed write or sync, a
   * careful program stops serving until it is restarted, so waiting would only blame it for that
   * care.
   */
  async #restartFailedProcesses(): Promise<void> {
    const context = this.#context;
    for (const node of context.cluster.nodes) {
      const failedCall = node.getStart?.()?.failedCall;
      if (failedCall === undefined) continue;
      const seen = {
        kind: 'outage',
        form: 'after-disk-error',
        failedCall,
        wasRestarted: true,
      } as const;
      if (judge(seen, getCircumstances(context)).status !== 'excused') continue;
      const where = { node: node.id, atNs: context.recorder.nowNs() };
      if (!expectsRestarts(context)) {
        this.outages.push({
          ...where,
          seen: { ...seen, wasRestarted: false },
          cause: signatures.stoppedAfterDiskError,
          summary: `the cluster did not recover by itself after a ${failedCall} on ${node.id}`,
        });
        continue;
      }
      this.outages.push({
        ...where,
        seen,
        cause: signatures.restartAfterDiskError,
        summary: `the cluster had not recovered by itself, so dtest restarted ${node.id}`,
      });
      context.recoveryLimit?.discardCurrent();
      const wait = (): Promise<void> => context.test.clock.sleep(restartDowntimeMs);
      await whileStopped(context, { node, why: 'after a disk error' }, wait);
    }
  }
}

/**
 * Whether the run shows that the program is meant to start on its old data: it reports a leader, or
 * some fault of the run restarts nodes. Otherwise a restart by dtest could cause a failure of its
 * own.
 */
function expectsRestarts({ test: { system, nemeses } }: RunContext): boolean {
  return system.driver.reportsLeader === true || [...nemeses.values()].some(restartsNodes);
}
