import type { RunFinding } from '../../../core/verdict/finding.ts';
import { judge } from '../../findings/judge.ts';
import { isRunViolated } from '../../live-check.ts';
import { type LongWait, type RunContext, getCircumstances } from '../../run-context.ts';
import { findLastFault, whileStopped } from './late-faults.ts';
import { LivelockThrottle, countEvents } from './livelock-throttle.ts';

/** Five times the longest back-off of TCP and of gRPC. */
const defaultVirtualWaitMs = 600_000;
/** A cluster that is this busy without load is hardly backing off, and is costly to simulate. */
const livelock = { minWaitMs: 130_000, minEventsPerMs: 1 };
/** The time on fast links before the last attempt. Slow links can keep a program with short timeouts from recovering. */
const fastAttempt = { elections: 3, minMs: 3000 };
const minPauseMs = 2000;
const restartDowntimeMs = 200;

/** A simulated program gets a long wait by default, and a real one only if its file asks for it. */
export class RecoveryWait implements LongWait, Disposable {
  readonly findings: RunFinding[] = [];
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
    const { plan, system } = context.test;
    this.#context = context;
    this.#isViolated = isViolated;
    this.#startNs = context.recorder.nowNs();
    this.#startEvents = countEvents(context);
    this.#throttle = new LivelockThrottle(context);
    this.#totalMs =
      system.traits?.recoveryTimeoutMs ?? (plan.hasOpaqueNodes ? defaultVirtualWaitMs : 0);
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
    if (test.plan.hasOpaqueNodes && !this.isOver) this.wasCutShort ||= await this.#isViolated();
    if (this.wasCutShort) return false;
    await this.#restartFailedProcesses();
    const isOver = this.isOver;
    const isTimeUp = this.#isTimeUp();
    if (isTimeUp) this.#fastAttemptNs = recorder.nowNs();
    if (isOver || this.findings.some(({ status }) => status === 'doubt')) return false;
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

  #isLivelock(): boolean {
    const { test, recorder } = this.#context;
    if (test.system.traits?.recoveryTimeoutMs !== undefined) return false;
    const waitedMs = (recorder.nowNs() - this.#startNs) / 1e6;
    const events = countEvents(this.#context) - this.#startEvents;
    this.#hasLivelock ||=
      events > livelock.minEventsPerMs * waitedMs || this.#throttle.throttledMs > waitedMs / 2;
    return this.#hasLivelock;
  }

  /** After a failed write or sync, a careful program stops serving until it is restarted. */
  async #restartFailedProcesses(): Promise<void> {
    const context = this.#context;
    for (const node of context.cluster.nodes) {
      const failedCall = node.getStart?.()?.failedCall;
      if (failedCall === undefined) continue;
      const seen = { kind: 'outage', scope: 'node', isLasting: false, failedCall } as const;
      const circumstances = getCircumstances(context);
      const judgment = judge(seen, circumstances);
      if (judgment.status !== 'excused') continue;
      if (!expectsRestarts(context)) {
        this.findings.push({
          kind: 'outage',
          node: node.id,
          atNs: context.recorder.nowNs(),
          cause: 'a node stopped serving after a disk error',
          summary: `the cluster did not recover by itself after a ${failedCall} on ${node.id}`,
          ...judge({ ...seen, wasNotRestarted: true }, circumstances),
        });
        continue;
      }
      this.findings.push({
        kind: 'outage',
        node: node.id,
        atNs: context.recorder.nowNs(),
        cause: 'a node needed a restart after a disk error',
        summary: `the cluster had not recovered by itself, so dtest restarted ${node.id}`,
        ...judgment,
      });
      const wait = (): Promise<void> => context.test.clock.sleep(restartDowntimeMs);
      await whileStopped(context, { node, why: 'after a disk error' }, wait);
    }
  }
}

/** Nothing else says that a program can start on its old data, and a restart could cause a failure of its own. */
function expectsRestarts({ test: { system, nemeses } }: RunContext): boolean {
  return (
    system.driver.reportsLeader === true ||
    [...nemeses.values()].some(
      ({ evidence, selection }) =>
        evidence?.restartsWith !== undefined || selection?.isStateTriggered === true,
    )
  );
}
