import { Agent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../core/cluster.ts';
import type { Json } from '../core/json.ts';
import { discoverInHeaders } from '../core/secrets/discover.ts';
import { formatDuration, parseDuration } from '../api/durations.ts';
import { UsageError, messageOf } from '../core/failure.ts';
import { type Exchange, sendRequest } from '../systems/custom/clients/http-exchange.ts';
import type { CaseClock } from './case-clock.ts';
import type { Scenario, ScenarioResponse, ScenarioRole, ScenarioTools } from './scenario.ts';
import type { Scheduler } from './scheduler.ts';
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
  /** Called with the time for which the scenario is about to wait on purpose. */
  readonly onWait: (timeoutMs: number) => void;
  /** Called when a request ends, with why the application did not serve it, if so. */
  readonly onOutcome: (error: string | null) => void;
  readonly onWarning: (message: string) => void;
}

/** `eventually` gave up. */
export class TimeoutError extends Error {
  readonly check: () => unknown;

  constructor(timeoutMs: number, cause: unknown, check: () => unknown) {
    super(`still after ${formatDuration(timeoutMs)}`, { cause });
    this.check = check;
  }
}

export const toolNames: readonly string[] = ['id', 'eventually', 'concurrently', 'defer'];

/** Recognizes the failures of `node:assert`, Vitest, Chai and Jest. */
export function isAssertion(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  return 'matcherResult' in error || ('name' in error && error.name === 'AssertionError');
}

/** Creates the argument of a scenario. */
export function createContext(options: ContextOptions): Parameters<Scenario>[0] {
  const { id, defer, testbed } = options;
  const tools: ScenarioTools = {
    id,
    defer,
    eventually: (check, { timeout } = {}) => {
      const timeoutMs =
        timeout === undefined ? options.timeoutMs : parseDuration(timeout, 'timeout');
      return pollUntil(check, { ...options, timeoutMs });
    },
    concurrently: (...requests) => runConcurrently(requests, options),
  };
  const roles = testbed.roles.map((role) => [role.name, createRole(role, options)] as const);
  return Object.assign(Object.fromEntries(roles), tools);
}

const maxPollIntervalMs = 100;

async function pollUntil<Result>(
  check: () => Result | Promise<Result>,
  { clock, timeoutMs, getSignal, onWait, onWarning }: ContextOptions,
): Promise<Result> {
  onWait(timeoutMs);
  const deadlineMs = clock.elapsedMs + timeoutMs;
  for (let intervalMs = 5; ; intervalMs = Math.min(1.5 * intervalMs, maxPollIntervalMs)) {
    const isLast = clock.elapsedMs >= deadlineMs;
    let cause: unknown = new Error('the check returned false');
    try {
      const result = await check();
      if (result === 0 || result === null) {
        onWarning(
          `a check of \`eventually\` returned ${String(result)}, which counts as success; to keep waiting, return false or throw`,
        );
      }
      if (result !== false) return result;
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

function createRole(role: TestbedRole, options: ContextOptions): ScenarioRole {
  const { testbed, scheduler, getSignal, onOutcome } = options;
  const { name, addresses, database } = role;
  const query = async (protocol: string, statement: string, parameters?: readonly unknown[]) => {
    getSignal().throwIfAborted();
    if (database?.protocol === protocol) return database.client.query(statement, parameters);
    throw new UsageError(
      `expected \`query\` on a postgres() role or \`command\` on a redis() role, but ${name} is not ${protocol}()`,
    );
  };
  let requestCount = 0;
  return {
    ...role.endpoint,
    query: async <Row>(sql: string, parameters?: readonly unknown[]) =>
      (await query('postgres', sql, parameters)) as Row[],
    command: (command, ...args) => query('redis', command, args),
    async request(text, { headers = {}, retries = 0 } = {}) {
      const request = parseRequest(text, headers);
      // An idempotency key has the name of a credential, but a trace must show it.
      const others = Object.entries(headers).filter(
        ([, value]) => !String(value).includes(String(options.id)),
      );
      discoverInHeaders(Object.fromEntries(others));
      const first = requestCount++;
      return scheduler.runRequest(async () => {
        for (let attempt = 0; ; attempt++) {
          await testbed.waitForRestarts();
          const address = addresses[(first + attempt) % addresses.length];
          if (address === undefined || database !== undefined) {
            throw new UsageError(`expected a role that serves HTTP for "${text}", got ${name}`);
          }
          const response = await send(address, request, getSignal());
          const isError = response.status === 0 || response.status >= 500;
          if (!isError || attempt >= retries) {
            const isServed = !isError && response.status !== 404;
            onOutcome(
              isServed ? null : `${text}: ${response.status} ${JSON.stringify(response.body)}`,
            );
            return response;
          }
          await sleep(retryIntervalMs * (attempt + 1), undefined, { signal: getSignal() });
        }
      });
    },
  };
}

type HttpRequest = Omit<Exchange, 'agent' | 'signal'>;

function parseRequest(
  text: string,
  headers: Readonly<Record<string, string | number>>,
): HttpRequest {
  const [, method, path, body = ''] = /^([A-Z]+)\s+(\/\S*)\s*(.*)$/s.exec(text) ?? [];
  if (method === undefined || path === undefined) {
    throw new UsageError(`expected a request such as POST /orders {"key": 1}, got "${text}"`);
  }
  return {
    method,
    path,
    body: body === '' ? undefined : body,
    headers: Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, `${each}`])),
    ...(typeof parseBody(body) === 'string' && { contentType: null }),
  };
}

function parseBody(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** Opens a new connection, because a fault of an earlier request may have broken a pooled one. */
async function send(
  address: Address,
  request: HttpRequest,
  signal: AbortSignal,
): Promise<ScenarioResponse> {
  signal.throwIfAborted();
  const reply = await sendRequest(address, { ...request, signal, agent: new Agent() }, undefined);
  if (reply.kind !== 'answer') return { ok: false, status: 0, body: messageOf(reply.error) };
  const { status, text } = reply;
  return { ok: status >= 200 && status < 300, status, body: parseBody(text) };
}
