import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { Statement, StatementConnection } from '../../core/system/statement.ts';
import type { Phase, Problem, Step } from '../../core/run/exploration.ts';
import { NotReady } from '../../runner/phases/readiness.ts';
import { runWithOwner } from '../../systems/custom/stray-errors.ts';
import { formatDuration } from '../../plan/options/durations.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { CaseClock } from './case-clock.ts';
import type { Case } from './cases.ts';
import {
  type ContextOptions,
  type SentRequest,
  TimeoutError,
  callScenario,
  isAssertion,
} from './context.ts';
import { type ClaimTest, type Position, Positions } from './positions.ts';
import type { Scenario } from './scenario.ts';
import type { Alternative } from './interleaving.ts';
import { Scheduler, type SchedulerOptions } from './scheduler.ts';
import { type IdleLock, parseLockCall } from './session-locks.ts';
import { type Site, Trace } from './trace.ts';

export interface CaseOptions
  extends
    Pick<ContextOptions, 'id' | 'testbed' | 'fixtures' | 'timeoutMs'>,
    Pick<SchedulerOptions, 'stallMs' | 'firstStallMs' | 'usualCounts' | 'closeCommitGate'> {
  readonly scenario: Scenario;
  readonly background: ReadonlySet<string>;
  readonly isClaimed: ClaimTest;
  readonly delayMs: number;
  /** How long the scenario may take, besides its own waits, before it counts as hung. */
  readonly hangMs: number;
  /** Whether a transaction without changes also stays open without faults. */
  readonly isUsuallyOpen: (connection: StatementConnection, last: Statement | undefined) => boolean;
  /** Lists the locks that idle connections hold after these statements, and should not. */
  readonly listLeftLocks: (statements: readonly Statement[]) => Promise<readonly IdleLock[]>;
  readonly signal: AbortSignal | undefined;
  /** Uncaught exceptions in the test's own process, which an earlier case may have started. */
  readonly uncaught: unknown[];
}

/** What happened in one run of a scenario. */
export interface CaseRun {
  readonly id: number;
  readonly problem: Problem | undefined;
  /** Repeats the check at which `eventually` gave up. False if there is none. */
  readonly passesNow: () => Promise<boolean>;
  /** Whether all faults were injected, and all switches made. */
  readonly isReached: boolean;
  /** The most requests that were in progress at the same time. */
  readonly concurrency: number;
  /** For each function of `concurrently`, its error or null. */
  readonly outcomes: readonly (string | null)[];
  readonly sentRequests: readonly SentRequest[];
  readonly steps: readonly Step[];
  readonly sites: readonly Site[];
  /** Whether there were too many statements to record. */
  readonly isTruncated: boolean;
  readonly switches: readonly Alternative[];
  readonly alternatives: readonly Alternative[];
  readonly hasOverlap: boolean;
  /** Whether a switch held up both requests, because they share a connection to Redis. */
  readonly isBlocked: boolean;
  /** Of the scenario alone. */
  readonly durationMs: number;
  readonly longestSilenceMs: number;
}

/** Work after the response, such as the acknowledgement of a job, belongs to the case. */
const quietMs = 15;
const maxTrailingMs = 500;
/** A phase whose statements keep coming counts as hung only after this long. */
const maxPhaseMs = 120_000;
const pollMs = 5;
const exitPollMs = 50;

/** Runs the scenario once. Rejects only if it misuses dtest, or on interruption. */
export async function runCase(plan: Case, options: CaseOptions): Promise<CaseRun> {
  using execution = new Execution(plan, options);
  return await execution.run();
}

class Execution implements Disposable {
  readonly #options: CaseOptions;
  readonly #clock = new CaseClock();
  readonly #end = new AbortController();
  readonly #scheduler: Scheduler;
  readonly #trace: Trace;
  readonly #faultWork: Promise<unknown>[] = [];
  readonly #cleanUps: (() => unknown)[] = [];
  readonly #outcomes: (string | null)[] = [];
  readonly #sentRequests: SentRequest[] = [];
  /** Resolves at the first crash. */
  readonly #crash = Promise.withResolvers<Problem>();
  #deadlineMs: number;
  #durationMs = 0;
  #isAbandoned = false;
  #contextSignal = this.#end.signal;
  #failedCheck: TimeoutError['check'] = () => false;

  constructor(plan: Case, options: CaseOptions) {
    const { testbed, id, background, delayMs } = options;
    this.#options = options;
    this.#deadlineMs = options.hangMs;
    this.#scheduler = new Scheduler({
      ...plan,
      ...options,
      checkLockWait: async (statement, note = 'waited for a lock') => {
        const isWaiting = await testbed.waitsForLock(statement);
        if (isWaiting) this.#trace.annotate(statement, note);
        return isWaiting;
      },
      onStall: (lostMs) => (this.#deadlineMs += lostMs),
    });
    this.#trace = new Trace({
      testbed,
      faults: plan.faults,
      background,
      delayMs,
      positions: new Positions(id, testbed.getRole, options.isClaimed),
      scheduler: this.#scheduler,
      onFaultWork: (work) => this.#track(work),
      onStatement: (position) => this.#noteProgress(position),
    });
  }

  async run(): Promise<CaseRun> {
    const { testbed, signal } = this.#options;
    const inherited = testbed.listTransactions().map(({ id }) => id);
    testbed.intercept(this.#trace);
    const driven = this.#scheduler.drive();
    const watched = this.#watchExits();
    const check = async () =>
      (await this.#runScenario()) ?? (await this.#settle(inherited)) ?? this.#findLeftLock();
    let problem = await Promise.race([this.#crash.promise, check()]).finally(() => this.#finish());
    const steps = this.#trace.listSteps();
    this.#isAbandoned = problem !== undefined;
    const cleanUpProblem = await this.#cleanUp();
    this.#end.abort();
    await Promise.all([driven, watched]);
    signal?.throwIfAborted();
    // A crash explains whatever else went wrong.
    problem =
      (await Promise.race([this.#crash.promise, Promise.resolve(problem)])) ??
      cleanUpProblem ??
      (await testbed.watch.takeLogs()).problem;
    return {
      id: this.#options.id,
      problem,
      passesNow: () => this.#repeatCheck(),
      isReached: this.#trace.hasInjectedAll && this.#scheduler.interleaving.hasMadeAllSwitches,
      concurrency: this.#scheduler.concurrency,
      outcomes: this.#outcomes,
      sentRequests: this.#sentRequests,
      steps,
      sites: this.#trace.sites,
      isTruncated: this.#trace.isTruncated,
      switches: this.#scheduler.interleaving.madeSwitches,
      hasOverlap: this.#scheduler.hasOverlap,
      isBlocked: this.#scheduler.isBlocked,
      alternatives: this.#scheduler.interleaving.alternatives,
      durationMs: this.#durationMs,
      longestSilenceMs: this.#trace.longestSilenceMs,
    };
  }

  [Symbol.dispose](): void {
    this.#end.abort();
    this.#clock[Symbol.dispose]();
    this.#options.testbed.intercept({});
  }

  async #runScenario(): Promise<Problem | undefined> {
    const { scenario, signal } = this.#options;
    const context: ContextOptions = {
      ...this.#options,
      requestCounts: new Map(),
      scheduler: this.#scheduler,
      clock: this.#clock,
      getSignal: () => this.#contextSignal,
      runPhase: (phase, work) => this.#runPhase(phase, work),
      defer: (cleanUp) => void this.#cleanUps.unshift(cleanUp),
      onWait: (waitMs) => (this.#deadlineMs += waitMs),
      onRequest: (request) => this.#scheduler.phase ?? this.#sentRequests.push(request),
      onOutcome: (error) => this.#scheduler.phase ?? this.#outcomes.push(error),
    };
    const startMs = performance.now();
    const running = this.#callUser(() => callScenario(scenario, context));
    const getDeadlineMs = (): number => (signal?.aborted === true ? 0 : this.#deadlineMs);
    const hasEnded = await this.#clock.endsBefore(running, getDeadlineMs);
    this.#durationMs = performance.now() - startMs;
    if (hasEnded) {
      return running.then(
        () => undefined,
        (error: unknown) => {
          if (error instanceof TimeoutError) this.#failedCheck = error.check;
          return describeError(error);
        },
      );
    }
    const message = `the scenario hung: it had not ended after ${(this.#deadlineMs / 1000).toFixed(1)} s`;
    return { kind: 'hang', message, log: [] };
  }

  /** A run that is still sending its usual statements is slow, but does not hang. */
  #noteProgress(position: Position | undefined): void {
    const { usualCounts, timeoutMs } = this.#options;
    const { elapsedMs } = this.#clock;
    const isProgress =
      position === undefined
        ? elapsedMs < maxPhaseMs
        : position.occurrence <= (usualCounts.get(position.label) ?? 1);
    if (isProgress) this.#deadlineMs = Math.max(this.#deadlineMs, elapsedMs + timeoutMs);
  }

  /** Work that follows a response belongs to the part of the scenario that caused it. */
  async #runPhase<Result>(phase: Phase, work: () => Result | Promise<Result>): Promise<Result> {
    if (typeof work !== 'function') {
      throw new UsageError(`expected a function, as in ${phase}(() => web.request('GET /'))`);
    }
    if (phase === 'check') await this.#waitUntilQuiet();
    return this.#scheduler.runPhase(phase, async () => {
      const result = await work();
      await this.#waitUntilQuiet();
      return result;
    });
  }

  async #waitUntilQuiet(): Promise<void> {
    const endMs = performance.now() + maxTrailingMs;
    while (performance.now() < Math.min(endMs, this.#trace.lastActivityMs + quietMs))
      await sleep(pollMs);
    await Promise.allSettled(this.#faultWork);
  }

  async #repeatCheck(): Promise<boolean> {
    using clock = new CaseClock();
    const end = new AbortController();
    this.#contextSignal = end.signal;
    const result = this.#callUser(this.#failedCheck).catch(() => false);
    const hasEnded = await clock.endsBefore(result, () => this.#options.timeoutMs);
    end.abort();
    return hasEnded && (await result) !== false;
  }

  /** Waits until the application is idle. Reports a transaction that stays open without a statement. */
  async #settle(inherited: readonly number[]): Promise<Problem | undefined> {
    const { testbed, timeoutMs, isUsuallyOpen } = this.#options;
    this.#scheduler.release();
    await this.#waitUntilQuiet();
    // A process closes its connections before its exit is seen, and the next case must not be blamed.
    if (this.#trace.hasDroppedRequest && this.#faultWork.length === 0)
      await Promise.race([this.#crash.promise, sleep(maxTrailingMs)]);
    // A busy worker always has some transaction, so only those that are open now must end.
    const sinceMs = performance.now();
    let open = testbed.listTransactions().filter(({ id }) => !inherited.includes(id));
    const deadlineMs = this.#clock.elapsedMs + timeoutMs;
    while (open[0] !== undefined) {
      const { id, caller, callee } = open[0];
      if (this.#clock.elapsedMs >= deadlineMs) {
        const last = this.#trace.findLast(id);
        if (last !== undefined) this.#trace.annotate(last, 'its transaction stayed open');
        const message = `${testbed.getName(caller)} left a transaction on ${testbed.getName(callee)} open for ${formatDuration(timeoutMs)} after the scenario`;
        return { kind: 'open-transaction', message, log: [] };
      }
      await sleep(pollMs);
      const suspects = open.map((each) => each.id);
      open = testbed
        .listTransactions()
        .filter((each) => suspects.includes(each.id) && !this.#trace.wasIdleSince(each.id, sinceMs))
        .filter(
          (each) =>
            this.#trace.uncommitted.has(each.id) ||
            !isUsuallyOpen(each, this.#trace.findLast(each.id)),
        );
    }
    return undefined;
  }

  /** Reports a lock that stays on an idle connection. A job may still be at work, so it gets time to end. */
  async #findLeftLock(): Promise<Problem | undefined> {
    const { testbed, listLeftLocks, timeoutMs } = this.#options;
    const listStatements = (): Statement[] =>
      this.#trace.sites.flatMap(({ moment, statement }) => (moment === 'before' ? statement : []));
    const deadlineMs = this.#clock.elapsedMs + timeoutMs;
    let left = await listLeftLocks(listStatements());
    while (
      left[0] !== undefined &&
      this.#clock.elapsedMs < deadlineMs &&
      !this.#end.signal.aborted
    ) {
      await sleep(exitPollMs);
      const now = await listLeftLocks(listStatements());
      const isSame = (one: IdleLock, other: IdleLock): boolean =>
        one.name === other.name && one.connection.id === other.connection.id;
      left = left.filter((one) => now.some((other) => isSame(one, other)));
    }
    if (left[0] === undefined) return undefined;
    const {
      name,
      connection: { id, caller, callee },
    } = left[0];
    const taking = listStatements().findLast(
      (statement) => statement.connection === id && parseLockCall(statement)?.isRelease === false,
    );
    if (taking !== undefined) this.#trace.annotate(taking, 'its lock stayed held');
    const message = `${testbed.getName(caller)} left ${name} held by an idle connection to ${testbed.getName(callee)} for ${formatDuration(timeoutMs)} after the scenario; only that connection can release it`;
    return { kind: 'open-transaction', message, log: [] };
  }

  async #finish(): Promise<void> {
    this.#trace.disarm();
    this.#scheduler.release();
    await Promise.allSettled(this.#faultWork);
  }

  /** Only a failed assertion counts as an error here, since the fault may have closed what a function wants to close. */
  async #cleanUp(): Promise<Problem | undefined> {
    const timeoutMs = this.#isAbandoned ? maxTrailingMs : this.#options.timeoutMs;
    let problem: Problem | undefined;
    for (const cleanUp of this.#cleanUps) {
      const deadlineMs = this.#clock.elapsedMs + timeoutMs;
      const called = this.#callUser(cleanUp).catch((error: unknown) => {
        if (isAssertion(error) || error instanceof TimeoutError) problem ??= describeError(error);
      });
      if (await this.#clock.endsBefore(called, () => deadlineMs)) continue;
      const message = `a deferred function hung for ${formatDuration(timeoutMs)}`;
      problem ??= { kind: 'hang', message, log: [String(cleanUp)] };
    }
    return problem;
  }

  async #callUser(work: () => unknown): Promise<unknown> {
    const onStray = (error: unknown): void => {
      if (!this.#isAbandoned) this.#options.uncaught.push(error);
    };
    return await runWithOwner({ onStray }, work);
  }

  #track(work: Promise<unknown>): void {
    const tracked = this.#clock.suspendDuring(work).catch((error: unknown) => {
      const [message = '', ...log] = maskSecrets(messageOf(error)).split('\n');
      const kind = error instanceof NotReady ? 'hang' : 'error';
      this.#crash.resolve({ kind: error instanceof ExitedAtStart ? 'crash' : kind, message, log });
    });
    this.#faultWork.push(tracked);
  }

  async #watchExits(): Promise<void> {
    const { testbed, uncaught } = this.#options;
    const { signal } = this.#end;
    for (let isLast = false; !isLast;) {
      isLast = await sleep(exitPollMs, false, { signal }).catch(() => true);
      for (const error of uncaught.splice(0)) {
        const message = `uncaught exception in the test's process: ${formatMessage(error)}`;
        this.#crash.resolve({ kind: 'crash', message, log: listFrames(error) });
      }
      for (const { node, problem } of await testbed.watch.takeExits()) {
        if (problem === undefined) this.#track(testbed.restart(node));
        else this.#crash.resolve(problem);
      }
    }
  }
}

function describeError(error: unknown): Problem {
  if (error instanceof UsageError) throw error;
  if (error instanceof TimeoutError) {
    const message = `${formatMessage(error.cause)} (${error.message})`;
    return { kind: 'timeout', message, log: listFrames(error.cause) };
  }
  const kind = isAssertion(error) ? 'assertion' : 'error';
  return { kind, message: formatMessage(error), log: listFrames(error) };
}

function formatMessage(error: unknown): string {
  return maskSecrets(stripVTControlCharacters(messageOf(error))).replaceAll(/\s+/g, ' ');
}

const maxFrames = 3;

/** Lists the first frames of a stack trace that are not in Node.js itself. */
function listFrames(error: unknown): readonly string[] {
  const lines = error instanceof Error ? (error.stack ?? '').split('\n') : [];
  const frames = lines.filter((line) => /^\s+at .*[/\\]/.test(line) && !line.includes('node:'));
  const own = frames.filter(
    (line) => !line.includes('node_modules') && !line.includes(import.meta.dirname),
  );
  return [...new Set(own.length > 0 ? own : frames)].slice(0, maxFrames).map((line) => line.trim());
}
