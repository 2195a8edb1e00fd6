import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError, messageOf } from '../../core/failure.ts';
import { isPlainObject } from '../../core/secrets/mask.ts';
import type { Failure, Problem } from '../../reports/exploration/exploration.ts';
import { describeBaseline } from '../baseline.ts';
import { withoutFaults } from '../cases.ts';
import { isAssertion } from '../context.ts';
import type { CaseRun } from '../run-case.ts';
import { Runner, type RunnerOptions } from '../runner.ts';
import type { RequestList, Scenario } from '../scenario.ts';
import { isOwnRequest } from '../scheduler.ts';
import { type Snapshot, takeSnapshot } from '../snapshot/snapshot.ts';
import { listEffects } from './effects.ts';
import { type Outcome, type Response, Specification } from './specification.ts';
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

/** How long rows may change after a response: by the same handler, by a queue, or by a worker that polls each second. */
const lagsMs = { handler: 100, queue: 400, poll: 1500 };

/** Sends the listed requests to the prepared application, and records their serial runs. */
export class Application implements AsyncDisposable {
  readonly serialRuns: Outcome[] = [];
  /** For each request, a run on the prepared state. */
  readonly runsAlone = new Map<string, CaseRun>();
  /** The requests that have written something in a serial run. */
  readonly writers = new Set<string>();
  readonly #list: RequestList;
  readonly #ignored: readonly string[];
  readonly #options: Omit<RunnerOptions, 'scenario'>;
  readonly #resources = new AsyncDisposableStack();
  readonly #lagsMs = new Map<string, number>();
  #snapshot: Snapshot | undefined;
  #fixture: unknown;
  #responses: Response[] = [];

  constructor(list: RequestList, options: Omit<RunnerOptions, 'scenario'>) {
    this.#list = list;
    this.#ignored = list.ignore ?? [];
    this.#options = options;
  }

  get tables(): Snapshot['tables'] {
    return this.#snapshot?.tables ?? [];
  }

  /** Runs the preparation, takes the snapshot, and learns what each request does alone. */
  async prepare(names: readonly string[]): Promise<void> {
    const { testbed, idle, onProgress, signal } = this.#options;
    onProgress('preparing');
    // What the preparation opens must last for all cases.
    const defer = (cleanUp: () => unknown): void =>
      this.#resources.defer(async () => {
        const ended = Promise.allSettled([Promise.resolve().then(cleanUp)]);
        await Promise.race([ended, sleep(this.#options.timeoutMs, undefined, { ref: false })]);
      });
    const prepared = await this.#run('prepare', async (context) => {
      this.#fixture = await context.prepare(() =>
        this.#list.prepare?.(Object.assign({}, context, { defer })),
      );
    });
    await testbed.waitForWorkers(signal);
    if (prepared.steps.length > 0) await sleep(lagsMs.poll);
    onProgress('copying the prepared state');
    this.#snapshot = this.#resources.use(await takeSnapshot(testbed, this.#ignored));
    assertIgnoredExist(this.#ignored, this.tables);

    const warmUps: CaseRun[] = [];
    for (const name of names) warmUps.push(await this.#measureLag(name));
    await idle.listen({ id: prepared.id, sites: warmUps.flatMap(({ sites }) => sites) });
    for (const [at, name] of names.entries()) {
      if (this.#lagsMs.has(name) && idle.labels.size > 0) this.#lagsMs.set(name, lagsMs.poll);
      if (!this.#lagsMs.has(name) && writesAfterResponse(warmUps[at]?.sites))
        this.#lagsMs.set(name, lagsMs.handler);
      await this.runSerially([name]);
    }
  }

  /** Returns a scenario that sends these requests concurrently. */
  createScenario(names: readonly string[]): Scenario {
    return (context) => {
      // A request that hung in an earlier case may still end.
      const responses: Response[] = [];
      this.#responses = responses;
      const sends = names.map((request, at) => async () => {
        try {
          responses[at] = toResponse(
            request,
            await this.#list.requests[request]?.(context, this.#fixture),
          );
        } catch (error) {
          if (isAssertion(error) || error instanceof UsageError) throw error;
          responses[at] = { request, isRefused: true, status: 'an error', body: messageOf(error) };
        }
      });
      return context.concurrently(...sends);
    };
  }

  async restore(): Promise<void> {
    const { testbed } = this.#options;
    if (testbed.needsReset) await testbed.reset();
    await this.#snapshot?.restore();
  }

  /** Reads what the last scenario has left behind. */
  async observe(): Promise<Outcome> {
    const responses = this.#responses;
    await this.#options.testbed.waitForWorkers(this.#options.signal);
    await sleep(Math.max(0, ...responses.map(({ request }) => this.#lagsMs.get(request) ?? 0)));
    return { responses, changes: (await this.#snapshot?.listChanges()) ?? [] };
  }

  /** Sends a request without faults, on the current state. */
  send(name: string): Promise<CaseRun> {
    return this.#run(name, this.createScenario([name]));
  }

  /** Records the outcome after each request of an order. */
  async runSerially(order: readonly string[]): Promise<void> {
    await this.restore();
    let responses: readonly Response[] = [];
    for (const name of order) {
      const run = await this.send(name);
      if (order.length === 1) this.runsAlone.set(name, run);
      const outcome = await this.observe();
      const hasChanges = order.length === 1 && outcome.changes.length > 0;
      if (hasChanges || describeBaseline(run, this.#options.testbed).hasWritten)
        this.writers.add(name);
      responses = [...responses, ...outcome.responses];
      this.serialRuns.push({ ...outcome, responses });
    }
  }

  /** Uses only the runs of these requests, so that the noise of others hides nothing. */
  specify(names: readonly string[]): Specification {
    const runs = this.serialRuns.filter(({ responses }) =>
      responses.every(({ request }) => names.includes(request)),
    );
    return new Specification(runs, this.#ignored);
  }

  /** Returns text that is equal for equal rows, and empty if no compared row has changed. */
  identify({ changes }: Outcome): string {
    const effects = listEffects(changes, { ignored: this.#ignored, noise: new Set() });
    return effects
      .map(({ identity }) => identity)
      .sort()
      .join();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  async #measureLag(name: string): Promise<CaseRun> {
    this.#options.onProgress(`running ${name} alone`);
    await this.restore();
    const run = await this.send(name);
    if (
      this.#responses[0]?.status === noResult &&
      run.sites.some(({ statement }) => isOwnRequest(statement))
    ) {
      throw new UsageError(
        `expected the request ${name} to return its response, so that dtest knows whether it was refused, got undefined`,
      );
    }
    const readAfter = (waitMs: number) =>
      sleep(waitMs).then(async () => this.identify(await this.observe()));
    const first = await readAfter(0);
    const second = await readAfter(lagsMs.handler);
    if (second !== (await readAfter(lagsMs.poll - lagsMs.queue)))
      this.#lagsMs.set(name, lagsMs.poll);
    else if (second !== first) this.#lagsMs.set(name, lagsMs.queue);
    return run;
  }

  async #run(name: string, scenario: Scenario): Promise<CaseRun> {
    const run = await new Runner({ ...this.#options, scenario }).run(withoutFaults);
    if (run.problem !== undefined) throw new SerialRunError(name, run.problem, run.steps);
    return run;
  }
}

const noResult = 'no result';

/** Understands the responses of `request`, of `fetch` and of most HTTP clients. */
function toResponse(request: string, result: unknown): Response {
  const {
    ok = result !== false,
    statusCode,
    status = statusCode,
    body,
  } = Object(result) as Record<string, unknown>;
  const common = {
    request,
    body: typeof result !== 'object' ? result : isPlainObject(result) ? body : null,
  };
  if (typeof status !== 'number' || (status < 100 && ok !== false)) {
    const word = ok === false ? 'a refusal' : 'success';
    return { ...common, isRefused: ok === false, status: result === undefined ? noResult : word };
  }
  // A redirect is the usual response to a form.
  const isRefused = status >= 400 || (ok === false && status < 300);
  return {
    ...common,
    isRefused,
    status: isRefused && status < 300 ? `${status} (not ok)` : `${status}`,
  };
}

function writesAfterResponse(sites: CaseRun['sites'] = []): boolean {
  const responseAt = sites.findLastIndex(({ statement }) => isOwnRequest(statement));
  return (
    responseAt >= 0 &&
    sites.slice(responseAt + 1).some(({ step }) => step.hasChanged && !step.isBackground)
  );
}
