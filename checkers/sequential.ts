import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import type { History } from '../core/history/history.ts';
import type { JsonObject } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { messageOf } from '../core/message-of.ts';
import { attempt } from './attempt.ts';
import { type LinearizableOptions, linearizable } from './linearizability/index.ts';
import { describeUnexplained } from './linearizability/evidence.ts';
import { type Partition, partitionHistory } from './linearizability/partition.ts';
import { pause } from './linearizability/pause.ts';
import type { Model } from './models/model.ts';
import { buildSequentialCounterexample, findBlockedOperations } from './sequential/evidence.ts';
import { buildProgram } from './sequential/program.ts';
import { searchForOrder } from './sequential/search.ts';
import { shrink } from './sequential/shrink.ts';
import { describeAbort, createCheckSignal } from './work.ts';
import { attachEvidence } from '../core/verdict/attach-evidence.ts';

/** A search that branches at every step takes about ten seconds for this many steps. */
const defaultMaxSteps = 5_000_000;
const defaultMaxMemoryMb = 1_000;
/** Steps between two checks of the time limit and the signal. */
const stepsPerSlice = 20_000;

/**
 * Checks sequential consistency: there is one total order of all operations that respects each
 * process's program order (Lamport, "How to make a multiprocessor computer that correctly executes
 * multiprocess programs", 1979). Real time does not matter: a stale read is allowed if its process
 * never saw the newer value. The check has three stages:
 *
 * 1. Linearizability, which implies sequential consistency and settles most histories.
 * 2. Each partition alone: if one has no order, the whole history has none.
 * 3. All partitions together: each may have an order although the whole has none.
 */
export function sequential(model: Model, options: LinearizableOptions = {}): Checker {
  return {
    name: 'sequential',
    summary: `one order of all operations keeps the order of every process, as on one ${model.name}`,
    async check(history, context = {}) {
      try {
        return await checkSequential(model, history, options, context);
      } catch (error) {
        // An exception in the model is not a violation by the system.
        const reason = messageOf(error);
        return { checker: 'sequential', valid: 'unknown', summary: `not checked: ${reason}` };
      }
    },
  };
}

async function checkSequential(
  model: Model,
  history: History,
  options: LinearizableOptions,
  context: CheckContext,
): Promise<Verdict> {
  const { maxSteps = defaultMaxSteps, maxMemoryMb = defaultMaxMemoryMb } = context;
  const signal = createCheckSignal(context);
  const limits = { ...context, maxSteps: Math.ceil(maxSteps / 2), signal };
  const stronger = await linearizable(model, options).check(history, limits);
  if (stronger.valid === 'valid') {
    const summary = `sequentially consistent, because ${stronger.summary}`;
    return { checker: 'sequential', valid: 'valid', summary, details: { steps: 0 } };
  }
  const parts = partitionHistory(history, model, options.failedCas);
  const budget = { steps: maxSteps, bytes: maxMemoryMb * 2 ** 20, signal };
  const result = await findOrder(model, parts, budget);
  const operations = parts.reduce((sum, part) => sum + part.operations.length, 0);
  const details = { operations, steps: maxSteps - budget.steps };
  switch (result.kind) {
    case 'no order':
      return buildInvalidVerdict(model, result.of, details);
    case 'order': {
      const summary = `one order of all ${operations} operations keeps the order of every process, though not real time`;
      return { checker: 'sequential', valid: 'valid', summary, details };
    }
    case 'unknown': {
      const why = signal.aborted
        ? describeAbort(context)
        : `${maxSteps} steps of search or ${maxMemoryMb} MB were not enough`;
      const summary = `${why}; ${result.where}`;
      return {
        checker: 'sequential',
        valid: 'unknown',
        summary,
        details: { ...details, reachedLimit: true },
      };
    }
  }
}

interface Budget {
  /** The remaining steps. */
  steps: number;
  readonly bytes: number;
  readonly signal: AbortSignal;
}

type OrderResult =
  | { readonly kind: 'order' }
  | { readonly kind: 'no order'; readonly of: readonly Partition[] }
  | { readonly kind: 'unknown'; readonly where: string };

/**
 * Splits half of the steps equally among the partitions, and uses the rest for all partitions
 * together.
 */
async function findOrder(
  model: Model,
  parts: readonly Partition[],
  budget: Budget,
): Promise<OrderResult> {
  const share = Math.floor(budget.steps / 2 / parts.length);
  for (const part of parts.length > 1 ? parts : []) {
    const result = await runSearch(model, [part], { ...budget, steps: share });
    budget.steps -= result.steps;
    if (result.found === 'none') return { kind: 'no order', of: [part] };
  }
  const result = await runSearch(model, parts, budget);
  budget.steps -= result.steps;
  if (result.found === 'found') return { kind: 'order' };
  return result.found === 'none'
    ? { kind: 'no order', of: parts }
    : { kind: 'unknown', where: result.where };
}

interface SearchResult {
  readonly found: 'found' | 'none' | 'unknown';
  readonly steps: number;
  /** A description of how far the search got. */
  readonly where: string;
}

async function runSearch(
  model: Model,
  parts: readonly Partition[],
  { steps, bytes, signal }: Budget,
): Promise<SearchResult> {
  const program = buildProgram(model, parts);
  const search = searchForOrder(program);
  let found: SearchResult['found'] = 'unknown';
  while (found === 'unknown' && search.steps() < steps && search.bytes() < bytes) {
    found = search.run(Math.min(stepsPerSlice, steps - search.steps()));
    if (found === 'unknown') await pause();
    if (signal.aborted) break;
  }
  const processes = findBlockedOperations(program, search).map(
    (operation) => program.operations[operation]?.record.invoke.process ?? 0,
  );
  const stuck = processes.slice(0, 8).join(', ');
  const where = `the longest order has ${search.longest().length} of ${program.operations.length} operations, and ${processes.length} processes are blocked (${stuck})`;
  return { found, steps: search.steps(), where };
}

function buildInvalidVerdict(
  model: Model,
  failed: readonly Partition[],
  details: JsonObject,
): Verdict {
  const base = { checker: 'sequential', valid: 'invalid' } as const;
  const because = 'not sequentially consistent';
  return attempt(
    (): Verdict => {
      const all = failed.flatMap((part) => part.records());
      const failure = buildSequentialCounterexample(model, shrink(model, failed), all);
      const summary = `${because}: ${failure.summary}`;
      return attachEvidence(
        { ...base, summary, details },
        { kind: 'counterexamples', model: failure.model, failures: [failure] },
      );
    },
    (reason) => {
      const summary = `${because}: ${describeUnexplained(null, reason)}`;
      return { ...base, summary, details };
    },
  );
}
