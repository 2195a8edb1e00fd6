import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError, messageOf } from '../../../core/failure.ts';
import type { Statement } from '../../../core/system/statement.ts';
import type { Failure, Problem } from '../../../core/run/exploration.ts';
import { withoutFaults } from '../cases.ts';
import { awaitJobs, isAssertion, runOnNode, runUnscheduled } from '../context.ts';
import type { Placeholders } from '../placeholders.ts';
import type { CaseRun } from '../run-case.ts';
import { Runner, type RunnerOptions } from '../runner.ts';
import type { RequestList, Scenario } from '../scenario.ts';
import { type Snapshot, takeSnapshot } from '../snapshot/snapshot.ts';
import type { Site } from '../trace.ts';
import { listEffects, noNoise } from './effects.ts';
import { JobTimes, lagsMs } from './job-times.ts';
import { type Response, toResponse } from './response.ts';
import { SideEffects } from './side-effects.ts';
import type { Outcome } from './specification.ts';
import type { TrailingWork } from './trailing-work.ts';
import { assertIgnoredExist } from './validate.ts';

/** A run without faults and without a race has failed. */
export class SerialRunError extends Error {
  readonly problem: Problem;
  readonly failure: Failure;

  constructor(name: string, problem: Problem, steps: Failure['steps']) {
    super(`${name}: ${problem.message}`);
    const doubt = 'It must pass without faults, whenever it runs on the prepared state.';
    this.problem = problem;
    this.failure = { ...problem, message: this.message, pin: '', steps, doubt };
  }
}

export interface ApplicationOptions extends Omit<RunnerOptions, 'scenario'> {
  readonly placeholders: Placeholders;
}

/** A listed request, and the index of the node that gets it. */
export interface Target {
  readonly request: string;
  readonly node: number;
}

/** Sends the listed requests to the application, reads what they have changed, and restores its prepared state. */
export class Application implements AsyncDisposable {
  /** For each request, its statements that have changed something that is compared, by label. */
  readonly comparedWrites = new Map<string, Map<string, Site>>();
  /** The tables that have differed from their copies after a restore. */
  readonly unrestored = new Set<string>();
  readonly ignored: readonly string[];
  readonly sideEffects: SideEffects;
  readonly jobTimes = new JobTimes((statement) => this.sideEffects.isCompared(statement));
  /** When the latest request got its response. */
  respondedAtMs = 0;
  /** Whether each restore also restarts the processes. */
  restarts: boolean;
  /** For each request, a run on the prepared state. */
  readonly runsAlone = new Map<string, CaseRun>();
  readonly #list: RequestList;
  readonly #options: ApplicationOptions;
  readonly #resources = new AsyncDisposableStack();
  #snapshot: Snapshot | undefined;
  #fixture: unknown;
  #responses: Response[] = [];
  /** When the jobs of the last scenario have had their time, if it waited for them. */
  #settledAtMs: number | undefined;
  #awaitsTrailingWork = false;

  constructor(list: RequestList, options: ApplicationOptions) {
    this.#list = list;
    this.ignored = list.ignore ?? [];
    this.#options = options;
    this.restarts = list.restart === true;
    this.sideEffects = new SideEffects(options.testbed, options.idle, this.ignored);
  }

  get tables(): Snapshot['tables'] {
    return this.#snapshot?.tables ?? [];
  }

  get trailingWork(): TrailingWork {
    return this.sideEffects.trailingWork;
  }

  /** Runs the preparation and takes the snapshot. Resolves with the run of the preparation. */
  async prepare(): Promise<CaseRun> {
    const { testbed, onProgress, signal } = this.#options;
    onProgress('preparing');
    // What the preparation opens must last for all cases.
    const defer = (cleanUp: () => unknown): void =>
      this.#resources.defer(async () => {
        const ended = Promise.allSettled([Promise.resolve().then(cleanUp)]);
        await Promise.race([ended, sleep(this.#options.timeoutMs, undefined, { ref: false })]);
      });
    const prepared = await this.run('prepare', async (context) => {
      this.#fixture = await context.prepare(() =>
        this.#list.prepare?.(Object.assign({}, context, { defer })),
      );
    });
    await testbed.waitForWorkers(signal);
    if (prepared.steps.length > 0) await sleep(lagsMs.poll);
    onProgress('copying the prepared state');
    this.#snapshot = this.#resources.use(await takeSnapshot(testbed, this.ignored));
    assertIgnoredExist(
      this.ignored,
      this.tables,
      testbed.roles.map(({ name }) => name),
    );
    testbed.onReply = (statement, reply) => this.sideEffects.record(statement, reply);
    this.#resources.defer(() => (testbed.onReply = undefined));
    return prepared;
  }

  hasJobs(name: string): boolean {
    return this.jobTimes.getLagMs(name) > 0;
  }

  isIgnored(statement: Statement): boolean {
    return this.sideEffects.isIgnored(statement);
  }

  /** Gives each request its own node if there are several. It has that node in races and in serial runs. */
  assignNodes(names: readonly string[]): readonly Target[] {
    const hasReplicas = this.#options.testbed.roles.some(({ addresses }) => addresses.length > 1);
    return names.map((request, at) => ({ request, node: hasReplicas ? at : 0 }));
  }

  /** Returns a scenario that sends these requests concurrently. With `hasJobs`, each lasts until its jobs have run. */
  createScenario(targets: readonly Target[], hasJobs: boolean): Scenario {
    return (context) => {
      // A request that hung in an earlier case may still end.
      const responses: Response[] = [];
      this.#responses = responses;
      this.#settledAtMs = undefined;
      const sends = targets.map(({ request, node }, at) => async () => {
        try {
          const result = await runOnNode(node, () =>
            this.#list.requests[request]?.(context, this.#fixture),
          );
          responses[at] = { ...toResponse(request, result), node };
        } catch (error) {
          if (isAssertion(error) || error instanceof UsageError) throw error;
          responses[at] = {
            request,
            node,
            isRefused: true,
            status: 'an error',
            body: messageOf(error),
          };
        }
        if (this.#leavesTrailingWork(responses[at])) this.trailingWork.expect(request);
        this.respondedAtMs = performance.now();
        this.trailingWork.noteEffect();
        if (hasJobs) await this.#awaitJobs(request, targets.length > 1);
        if (this.#awaitsTrailingWork && targets.some((_, other) => responses[other] === undefined))
          await runUnscheduled(() => this.trailingWork.finish(), lagsMs.poll);
      });
      return context.concurrently(...sends);
    };
  }

  /** Runs cases in which no request goes on until the trailing work of the previous one is over. */
  async runUndisturbed<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#awaitsTrailingWork = true;
    return await work().finally(() => (this.#awaitsTrailingWork = false));
  }

  /** New processes start on the prepared state, since they may load it. */
  async restore(): Promise<void> {
    const { testbed, signal } = this.#options;
    if (this.#awaitsTrailingWork) await this.trailingWork.finish();
    if (this.restarts || testbed.needsReset) await testbed.stop();
    await this.#snapshot?.restore();
    if (testbed.needsReset) {
      await testbed.reset();
      await testbed.waitForWorkers(signal);
      await this.#snapshot?.restore();
    }
    // A run to warm the processes up would only be followed by another restart.
    if (this.restarts) testbed.isCold = false;
    this.sideEffects.beginCase();
  }

  async verifyRestore(): Promise<void> {
    const { testbed } = this.#options;
    if (testbed.needsReset) await testbed.stop();
    for (const name of (await this.#snapshot?.verify()) ?? []) this.unrestored.add(name);
  }

  /** Reads what the last scenario has left behind. */
  async observe({ sites }: Pick<CaseRun, 'sites'> = { sites: [] }): Promise<Outcome> {
    const { testbed, placeholders, signal } = this.#options;
    const responses = this.#responses;
    placeholders.learn(sites);
    await testbed.waitForWorkers(signal);
    const lagMs = Math.max(0, ...responses.map(({ request }) => this.jobTimes.getLagMs(request)));
    await sleep(
      this.#settledAtMs === undefined ? lagMs : Math.max(0, this.#settledAtMs - performance.now()),
    );
    const rows = (await this.#snapshot?.listChanges()) ?? [];
    const others = this.sideEffects.list((await this.#snapshot?.listKeyChanges()) ?? []);
    return { responses, changes: [...rows, ...others], atMs: Date.now() };
  }

  /** Sends a request without faults, on the current state. */
  send(request: string, node = 0): Promise<CaseRun> {
    return this.run(request, this.createScenario([{ request, node }], true));
  }

  /** Runs a scenario without faults, and throws a `SerialRunError` if it fails. */
  async run(name: string, scenario: Scenario): Promise<CaseRun> {
    const run = await new Runner({ ...this.#options, scenario }).run(withoutFaults);
    if (run.problem !== undefined) throw new SerialRunError(name, run.problem, run.steps);
    return run;
  }

  /** Returns text that is equal for equal states, and empty if nothing that is compared has changed. */
  identify({ changes, atMs }: Outcome): string {
    const effects = listEffects(changes, {
      ignored: this.ignored,
      noise: noNoise,
      nowMs: atMs,
    });
    return effects
      .map(({ identity }) => identity)
      .sort()
      .join();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** A request with jobs is awaited anyway, and a writer that has written nothing causes no work. */
  #leavesTrailingWork({ request, isRefused }: Response): boolean {
    if (isRefused || this.jobTimes.getLagMs(request) > 0) return false;
    const isWriter = (this.comparedWrites.get(request)?.size ?? 0) > 0;
    return !isWriter || (this.sideEffects.lastWrite?.atMs ?? 0) > this.respondedAtMs;
  }

  async #awaitJobs(name: string, isRace: boolean): Promise<void> {
    const jobs = this.jobTimes.describe(name, this.runsAlone.get(name)?.sites);
    const dueMs = performance.now() + jobs.lagMs;
    // The first request to respond usually has its job, however late a busy machine runs it.
    const isExpected = isRace && jobs.last !== undefined && this.#settledAtMs === undefined;
    await awaitJobs(isExpected ? { ...jobs, lagMs: lagsMs.poll } : jobs);
    // The job of the other request may have been queued behind this one.
    const graceMs = isRace ? Math.min(jobs.lagMs, lagsMs.queue) : 0;
    this.#settledAtMs = Math.max(this.#settledAtMs ?? 0, dueMs, performance.now() + graceMs);
  }
}
