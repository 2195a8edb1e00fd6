import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration, parseDuration } from '../../plan/options/durations.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import type { Phase } from '../../core/run/exploration.ts';
import type { CaseClock } from './case-clock.ts';
import { createSession, discoverInRequest, parseRequest, sendOnce } from './http-client.ts';
import type { Scenario, ScenarioResponse, ScenarioRole, ScenarioTools } from './scenario.ts';
import type { Jobs, Scheduler } from './scheduler.ts';
import type { Testbed, TestbedRole } from './testbed.ts';

/** The case for which a context is created. */
export interface ContextOptions {
  readonly id: number;
  readonly testbed: Testbed;
  readonly scheduler: Scheduler;
  readonly clock: CaseClock;
  readonly timeoutMs: number;
  /** Aborts when the case is over, so that an abandoned scenario cannot disturb the next one. */
  readonly getSignal: () => AbortSignal;
  readonly defer: ScenarioTools['defer'];
  /** The results of `once`, in the order of its calls. All runs of a scenario share them. */
  readonly fixtures: Map<number, unknown>;
  /** By role, to send the requests to its nodes in turn. */
  readonly requestCounts: Map<string, number>;
  readonly runPhase: <Result>(
    phase: Phase,
    work: () => Result | Promise<Result>,
  ) => Promise<Result>;
  /** Called with the time for which the scenario is about to wait on purpose. */
  readonly onWait: (timeoutMs: number) => void;
  /** Called when a function of `concurrently` ends, with its error if it has one. */
  readonly onOutcome: (error: string | null) => void;
  readonly onRequest: (request: SentRequest) => void;
}

/** A call of a role's `request`. It holds credentials, and is never saved. */
export interface SentRequest {
  readonly role: string;
  readonly text: string;
  readonly headers: Readonly<Record<string, string | number>>;
  readonly response: ScenarioResponse;
}

/** `eventually` gave up. */
export class TimeoutError extends Error {
  readonly check: () => unknown;

  constructor(timeoutMs: number, cause: unknown, check: () => unknown) {
    super(`still after ${formatDuration(timeoutMs)}`, { cause });
    this.check = check;
  }
}

/** A role may have the name of any other tool, and then replaces it. */
export const toolNames: readonly string[] = ['id', 'eventually', 'concurrently', 'defer'];

/** Recognizes the failures of `node:assert`, Vitest, Chai and Jest. */
export function isAssertion(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  return 'matcherResult' in error || ('name' in error && error.name === 'AssertionError');
}

/** What `once` returns may use the tools of the first run in a later one. */
const currentCase = new AsyncLocalStorage<ContextOptions>();
const enclosingOnce = new AsyncLocalStorage<ContextOptions>();

const chosenNode = new AsyncLocalStorage<number>();
const ownResponses = new WeakSet<object>();

/** Sends the requests of `work` to the node with this index, whatever else runs. */
export function runOnNode<Result>(index: number, work: () => Result): Result {
  return chosenNode.run(index, work);
}

/** Call it at the end of a function of `concurrently`, to interleave its jobs too. */
export async function awaitJobs(jobs: Jobs): Promise<void> {
  const options = currentCase.getStore();
  options?.onWait(jobs.lagMs);
  await options?.scheduler.awaitJobs(jobs);
}

/** Call it at the end of a function of `concurrently`, to wait for work that is not to be interleaved. */
export async function runUnscheduled(wait: () => Promise<void>, maxMs: number): Promise<void> {
  const options = currentCase.getStore();
  options?.onWait(maxMs);
  options?.scheduler.detachStatements();
  await wait();
}

/** Whether `request` has returned this very object, so that its `ok` is not the user's. */
export function isOwnResponse(value: object): boolean {
  return ownResponses.has(value);
}

/** Calls a scenario with its tools and roles. */
export function callScenario(scenario: Scenario, options: ContextOptions): unknown {
  const { id, testbed, fixtures } = options;
  const getCase = (): ContextOptions =>
    options.getSignal().aborted ? (currentCase.getStore() ?? options) : options;
  let fixtureCount = 0;
  const tools: ScenarioTools = {
    id,
    defer: (cleanUp) => getCase().defer(cleanUp),
    eventually: (check, { timeout } = {}) => {
      const timeoutMs =
        timeout === undefined ? getCase().timeoutMs : parseDuration(timeout, 'timeout');
      return pollUntil(AsyncLocalStorage.bind(check), { ...getCase(), timeoutMs });
    },
    concurrently: (...requests) => runConcurrently(requests, getCase()),
    prepare: (work) => getCase().runPhase('prepare', work),
    check: (work) => getCase().runPhase('check', work),
    async once<Result>(work: () => Result | Promise<Result>) {
      // Later runs skip a nested call, so it must not take a number.
      if (enclosingOnce.getStore() === options) return work();
      const number = fixtureCount++;
      if (!fixtures.has(number)) {
        fixtures.set(number, await enclosingOnce.run(options, () => tools.prepare(work)));
      }
      return fixtures.get(number) as Result;
    },
  };
  const roles = testbed.roles.map((role) => [role.name, createRole(role, getCase)] as const);
  return currentCase.run(options, scenario, Object.assign({}, tools, Object.fromEntries(roles)));
}

const maxPollIntervalMs = 100;

async function pollUntil<Result>(
  check: () => Result | Promise<Result>,
  { clock, timeoutMs, getSignal, onWait }: ContextOptions,
): Promise<Result> {
  onWait(timeoutMs);
  const deadlineMs = clock.elapsedMs + timeoutMs;
  for (let intervalMs = 5; ; intervalMs = Math.min(1.5 * intervalMs, maxPollIntervalMs)) {
    const isLast = clock.elapsedMs >= deadlineMs;
    let cause: unknown;
    try {
      const result = await check();
      if (result !== false && result !== 0 && result !== null) return result;
      cause = new Error(`the check returned ${String(result)}`);
    } catch (error) {
      if (error instanceof UsageError) throw error;
      cause = error;
    }
    if (isLast) throw new TimeoutError(timeoutMs, cause, check);
    await sleep(intervalMs, undefined, { signal: getSignal() });
  }
}

async function runConcurrently<Result>(
  requests: readonly (() => Promise<Result>)[],
  { scheduler, onOutcome }: ContextOptions,
): Promise<PromiseSettledResult<Result>[]> {
  if (requests.some((each) => typeof each !== 'function')) {
    throw new UsageError('expected functions, as in concurrently(() => buy(), () => buy())');
  }
  const results = await Promise.allSettled(requests.map((each) => scheduler.runRequest(each)));
  for (const result of results) {
    const reason: unknown = result.status === 'rejected' ? result.reason : undefined;
    if (isAssertion(reason) || reason instanceof TimeoutError || reason instanceof UsageError) {
      throw reason;
    }
    onOutcome(result.status === 'rejected' ? messageOf(reason) : null);
  }
  return results;
}

const retryIntervalMs = 20;

function createRole(role: TestbedRole, getCase: () => ContextOptions): ScenarioRole {
  const { name, addresses, database } = role;
  const query = async (isSql: boolean, statement: string, parameters?: readonly unknown[]) => {
    getCase().getSignal().throwIfAborted();
    if (database && isSql === (database.protocol !== 'redis'))
      return database.client.query(statement, parameters);
    throw new UsageError(
      `expected \`query\` on an SQL database or \`command\` on Redis, but ${name} is ${database?.protocol ?? 'no database'}`,
    );
  };
  const request: ScenarioRole['request'] = async (text, { headers = {}, retries = 0 } = {}) => {
    const { id, testbed, scheduler, getSignal, requestCounts, onRequest } = getCase();
    const parsed = parseRequest(text, headers);
    discoverInRequest(parsed, id);
    const first = chosenNode.getStore() ?? requestCounts.get(name) ?? 0;
    requestCounts.set(name, first + 1);
    return scheduler.runRequest(async () => {
      for (let attempt = 0; ; attempt++) {
        await testbed.waitForRestarts();
        const address = addresses[(first + attempt) % addresses.length];
        if (address === undefined || database !== undefined) {
          throw new UsageError(`expected a role that serves HTTP for "${text}", got ${name}`);
        }
        const response = await sendOnce(address, parsed, getSignal());
        ownResponses.add(response);
        onRequest({ role: name, text, headers, response });
        const isError = response.status === 0 || response.status >= 500;
        if (!isError || attempt >= retries) return response;
        await sleep(retryIntervalMs * (attempt + 1), undefined, { signal: getSignal() });
      }
    });
  };
  return {
    ...role.endpoint,
    query: async <Row>(sql: string, parameters?: readonly unknown[]) =>
      (await query(true, sql, parameters)) as Row[],
    command: (command, ...args) => query(false, command, args),
    request,
    session: ({ headers } = {}) => createSession(request, headers),
  };
}
