import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import type { History } from '../../core/history/history.ts';
import type { JsonObject } from '../../core/json.ts';
import { type Verdict, mergeValidity } from '../../core/verdict/verdict.ts';
import { messageOf } from '../../core/message-of.ts';
import { attempt } from '../attempt.ts';
import type { Model } from '../models/model.ts';
import { describeAbort, createCheckSignal } from '../work.ts';
import type { Algorithm } from './algorithm.ts';
import { decidePartitions, findUndecided, type Decisions } from './decide-partitions.ts';
import type { Decision } from './decider.ts';
import {
  type LinearizabilityEvidence,
  namePartitions,
  summarizeFailures,
  toEvidence,
  validSummary,
} from './evidence.ts';
import { explainFailedPartitions } from './failures.ts';
import { findLinearizations } from './linearization.ts';
import { type FailedCas, type Partition, partitionHistory } from './partition.ts';
import { defaultMaxMemoryMb } from './search/search.ts';
import { createStream } from './stream/stream.ts';
import { formatOperationAt, describeProcess } from './format.ts';

export interface LinearizableOptions {
  /** How to interpret a failed cas. Default: `drop`. */
  readonly failedCas?: FailedCas;
  /** The algorithm. Values other than the default are for comparison. Default: `auto`. */
  readonly algorithm?: Algorithm;
}

/** Enough for all but the hardest histories. Using all of them takes about ten seconds. */
export const defaultMaxSteps = 20_000_000;

/**
 * Checks that each operation appears to take effect atomically between its invocation and its
 * completion (Herlihy and Wing, "Linearizability: a correctness condition for concurrent objects",
 * 1990). The verdict's `details` are a `LinearizabilityEvidence`. `maxSteps` limits all partitions
 * together, and `maxMemoryMb` each partition. The verdict is deterministic for any number of
 * `threads`, unless `timeoutMs` or `signal` stops the check, which the summary then reports.
 */
export function linearizable(model: Model, options: LinearizableOptions = {}): Checker {
  const { failedCas = 'drop' } = options;
  return {
    name: 'linearizable',
    summary:
      'every operation took effect at one moment between its call and its return, ' +
      `as on one ${model.name}`,
    isIrrevocable: () => true,
    async check(history, context = {}) {
      try {
        return await checkLinearizability(model, history, options, context);
      } catch (error) {
        // An exception in the model or a worker is not a violation by the system.
        const reason = messageOf(error);
        return { checker: 'linearizable', valid: 'unknown', summary: `not checked: ${reason}` };
      }
    },
    stream: ({ maxSteps = defaultMaxSteps, maxMemoryMb = defaultMaxMemoryMb, ...rest } = {}) =>
      createStream({ model, failedCas, context: { ...rest, maxSteps, maxMemoryMb } }),
  };
}

async function checkLinearizability(
  model: Model,
  history: History,
  { failedCas = 'drop', algorithm = 'auto' }: LinearizableOptions,
  context: CheckContext,
): Promise<Verdict> {
  const parts = partitionHistory(history, model, failedCas);
  const { maxSteps = defaultMaxSteps, threads = 0, onProgress } = context;
  const { maxMemoryMb = defaultMaxMemoryMb } = context;
  const signal = createCheckSignal(context);
  const { decisions, stopped } = await decidePartitions(model, parts, {
    algorithm,
    maxSteps,
    maxMemoryMb,
    threads,
    signal,
    ...(onProgress === undefined ? {} : { onProgress }),
  });
  const valid = mergeValidity(decisions.map((decision) => decision?.valid ?? 'unknown'));
  const outcome: CheckOutcome = {
    model,
    history,
    parts,
    decisions,
    stopped,
    context: { ...context, maxSteps, maxMemoryMb },
  };
  const { linearization: extent } = context;
  const linearization =
    valid === 'valid' && extent !== undefined
      ? await findLinearizations(model, parts, { extent, maxSteps, signal })
      : null;
  // The evidence may cost more than the verdict, so it is computed lazily.
  let evidence: LinearizabilityEvidence | undefined;
  const details = (): LinearizabilityEvidence =>
    (evidence ??= { ...buildEvidence(outcome), ...(linearization && { linearization }) });
  const summary = {
    valid: () => validSummary(model, details()),
    invalid: () =>
      `not linearizable: ${summarizeFailures(details().failures) ?? details().problems?.[0] ?? ''}`,
    unknown: () => unknownSummary(outcome),
  };
  return {
    checker: 'linearizable',
    valid,
    get summary() {
      return summary[valid]();
    },
    get details() {
      return details() as unknown as JsonObject;
    },
    get evidence() {
      return toEvidence(details());
    },
  };
}

interface CheckOutcome extends Decisions {
  readonly model: Model;
  readonly history: History;
  readonly parts: readonly Partition[];
  readonly context: CheckContext & { readonly maxSteps: number; readonly maxMemoryMb: number };
}

function buildEvidence({
  model,
  history,
  parts,
  decisions,
  context,
}: CheckOutcome): LinearizabilityEvidence {
  const failed = parts.flatMap((part, at) => {
    const decision = decisions[at];
    return decision?.valid === 'invalid' ? { part, stuck: decision.stuck } : [];
  });
  const { failures, problems } = explainFailedPartitions(
    model,
    context.unfiltered ?? history,
    failed,
  );
  return {
    failures,
    ...(problems.length > 0 ? { problems } : {}),
    ...(failed.length > 0 && { invalidKeys: failed.length }),
    partitions: parts.length,
    operations: parts.reduce((sum, { operations }) => sum + operations.length, 0),
    steps: decisions.reduce((sum, decision) => sum + (decision?.steps ?? 0), 0),
    unknownKeys: findUndecided(decisions).map((at) => parts[at]?.key ?? 'the whole history'),
    algorithms: countByAlgorithm(decisions),
  };
}

function countByAlgorithm(
  decisions: readonly (Decision | null)[],
): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const decision of decisions) {
    if (decision !== null) counts[decision.algorithm] = (counts[decision.algorithm] ?? 0) + 1;
  }
  return counts;
}

/**
 * Reports how many partitions have no verdict, why, and where the search of the first one stopped.
 */
function unknownSummary({ model, parts, decisions, stopped, context }: CheckOutcome): string {
  const left = findUndecided(decisions);
  const why = stopped
    ? describeAbort(context)
    : left.some((at) => decisions[at]?.isFull === true)
      ? `${context.maxMemoryMb} MB of memory were not enough`
      : `${context.maxSteps} steps of search were not enough`;
  const [first = 0] = left;
  const size = describeSize(parts[first]);
  const where = describeStopPoint(model, parts[first], decisions[first]?.stuck ?? null);
  return `no verdict on ${left.length} of ${parts.length} ${namePartitions(model)}: ${why}${size}${where}`;
}

function describeSize(part: Partition | undefined): string {
  if (part === undefined) return '';
  const { length, returns } = part.operations;
  const open = returns.reduce((sum, moment) => sum + (moment === Infinity ? 1 : 0), 0);
  const unanswered = open === 0 ? '' : `, ${open.toLocaleString('en')} of them indeterminate`;
  return ` for the ${length.toLocaleString('en')} operations ${part.key === null ? 'of the history' : `on key ${part.key}`}${unanswered}`;
}

function describeStopPoint(model: Model, part: Partition | undefined, at: number | null): string {
  const record = at === null ? undefined : part?.records()[at];
  if (part === undefined || at === null || record === undefined) return '';
  const label = attempt(
    () => formatOperationAt(model, part, at),
    () => record.invoke.op,
  );
  return `; the search stopped at ${label} by ${describeProcess(record)}`;
}
