import type { Load } from '../../../core/run/bench.ts';
import { type Threshold, parseThreshold } from '../../../runner/verdict/thresholds.ts';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { parseIntegers, parseNumbers } from './number-lists.ts';
import type { ResolvedBenchOptions } from './options.ts';

/** A service level objective and the parameters of its rate search. */
export interface Objective {
  readonly threshold: Threshold;
  readonly firstRate: number;
  readonly clients: number;
  readonly arrivals: 'poisson' | 'constant';
}

const defaultClients = ['1', '16', '64'];
/** In an open loop, the number of clients only limits the operations in flight. */
const defaultOpenLoopClients = ['256'];
const defaultFirstRate = 500;

/** Builds the loads to measure. With `--slo` there are none, because only the rate search runs. */
export function parseLoads({
  rate,
  concurrency,
  slo = [],
  arrivals,
}: ResolvedBenchOptions): readonly Load[] {
  if (slo.length > 0) return [];
  if (rate === undefined) {
    return parseConcurrency(concurrency ?? defaultClients).map((clients) => ({
      kind: 'closed',
      clients,
    }));
  }
  const rates = parseRates(rate);
  return parseConcurrency(concurrency ?? defaultOpenLoopClients).flatMap((clients) =>
    rates.map((each): Load => ({ kind: 'open', clients, rate: each, arrivals })),
  );
}

/** Parses the service level objectives of `--slo`, with the load at which each search starts. */
export function parseObjectives(options: ResolvedBenchOptions): readonly Objective[] {
  const { slo = [], rate, concurrency, arrivals } = options;
  const [firstRate = defaultFirstRate] = rate === undefined ? [] : parseRates(rate);
  const clients = Math.max(...parseConcurrency(concurrency ?? defaultOpenLoopClients));
  return [...new Set(slo)].map((text) => {
    try {
      const threshold = parseThreshold(text);
      assertUpperBound(threshold);
      return { threshold, firstRate, clients, arrivals };
    } catch (error) {
      throw new UsageError(`--slo: ${messageOf(error)}`);
    }
  });
}

/** Accepts only upper bounds. The search needs an objective that gets harder as the load grows. */
function assertUpperBound({ text, operator }: Threshold): void {
  if (operator.startsWith('<')) return;
  throw new Error(
    `expected an objective for latencies or errors, such as 'p99<20ms', got "${text}"; the search determines the rate`,
  );
}

function parseRates(texts: readonly string[]): readonly number[] {
  return parseNumbers(texts, '--rate', { min: 1, max: 1e6 });
}

function parseConcurrency(texts: readonly string[]): readonly number[] {
  return parseIntegers(texts, '--concurrency', { min: 1, max: 10_000 });
}
