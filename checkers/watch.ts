import { type ExactNumber, compareExact, isExactNumber } from '../core/exact-json.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import {
  createEventTimeFormatter,
  formatKeySuffix,
  groupByKey,
  outcomeOf,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
  createTallies,
  type Tallies,
} from './findings.ts';
import { valueKey, formatValue } from './models/value.ts';

/**
 * Checks change streams. `change` sets a key to a new unique value. `watch` takes a revision and
 * returns the following changes as `[revision, value]`, oldest first. A watcher may lag
 * arbitrarily, but must not skip, repeat or reorder changes. Each key is a separate stream. Time is
 * O(n log n) in the number of delivered changes.
 */
export const watch: Checker = {
  name: 'watch',
  summary:
    'watchers received the same changes in the order in which they were made, none twice and none left out',
  isIrrevocable: () => true,
  check(history) {
    const operations = operationsOf(history);
    const streams = [...groupByKey(operations).values()];
    const problem =
      describeUnsupportedOps(operations, ['change', 'watch']) ??
      streams.map(validateStream).find(Boolean) ??
      null;
    if (problem !== null) return inconclusive('watch', problem);
    const violations = createTallies('skipped', 'lost', 'disagreed', 'reordered', 'unexpected');
    const analysis = { ...violations, at: createEventTimeFormatter(operations) };
    const delivered = streams.reduce((sum, own) => sum + checkStream(analysis, own), 0);
    return createVerdict({
      checker: 'watch',
      violations,
      inconclusiveReasons: delivered === 0 ? ['no watcher received a change'] : [],
      validSummary: `watchers received ${delivered} changes, all in one order and without a gap`,
      details: { told: delivered },
    });
  },
};

type Kind = 'skipped' | 'lost' | 'disagreed' | 'reordered' | 'unexpected';
type Analysis = Tallies<Kind> & { readonly at: (event: OpEvent) => string };

/** One change as delivered to one watcher. */
interface Delivery {
  readonly revision: ExactNumber;
  readonly value: Json;
  /** The revision that it directly follows in this response. */
  readonly after: ExactNumber;
  readonly event: OpEvent;
  /** The `change` to that value, if a client requested one. */
  readonly origin: Operation | undefined;
}

/** Checks one key, and returns the number of distinct changes delivered. */
function checkStream(analysis: Analysis, operations: readonly Operation[]): number {
  const changes = operations.filter(({ invoke }) => invoke.op === 'change');
  const origins = new Map(changes.map((each) => [valueKey(each.invoke.value), each]));
  const delivered = operations.flatMap((each) => listDeliveries(each, origins));
  const log = mergeDeliveries(analysis, delivered);
  const earlierOf = new Map(log.map(({ revision }, place) => [revision, log[place - 1]]));
  for (const each of delivered) {
    const earlier = earlierOf.get(each.revision);
    if (compareExact(each.revision, each.after) <= 0) {
      report(analysis, 'reordered', each, { but: `it had revision ${each.after} already` });
    } else if (earlier !== undefined && compareExact(earlier.revision, each.after) > 0) {
      const but = `not revision ${earlier.revision}, which process ${earlier.event.process} received`;
      report(analysis, 'skipped', each, { but, other: earlier.event });
    }
  }
  checkOrigins(analysis, log);
  checkLost(analysis, delivered, changes);
  return log.length;
}

function listDeliveries(
  operation: Operation,
  origins: ReadonlyMap<string | number, Operation>,
): readonly Delivery[] {
  const event = successOf(operation);
  if (event?.op !== 'watch') return [];
  const pairs = event.value as readonly (readonly [ExactNumber, Json])[];
  return pairs.map(([revision, value], place) => {
    const after = pairs[place - 1]?.[0] ?? (operation.invoke.value as ExactNumber);
    return { revision, value, after, event, origin: origins.get(valueKey(value)) };
  });
}

/**
 * Merges the deliveries into one log in revision order. Revisions and values must correspond one to
 * one.
 */
function mergeDeliveries(analysis: Analysis, delivered: readonly Delivery[]): readonly Delivery[] {
  const byRevision = new Map<ExactNumber, Delivery>();
  const byValue = new Map<string | number, Delivery>();
  for (const each of delivered) {
    const one = byRevision.get(each.revision);
    const other = byValue.get(valueKey(each.value));
    const known = one ?? other;
    if (known === undefined) {
      byRevision.set(each.revision, each);
      byValue.set(valueKey(each.value), each);
    } else if (one !== other) {
      report(analysis, 'disagreed', each, {
        but: describeDelivery(analysis, known),
        other: known.event,
      });
    }
  }
  return [...byRevision.values()].sort((one, other) => compareExact(one.revision, other.revision));
}

/** Checks that each change was requested by a client, and that revisions respect real time. */
function checkOrigins(analysis: Analysis, log: readonly Delivery[]): void {
  let latest: OpEvent | undefined;
  for (const each of log) {
    const { origin } = each;
    if (origin === undefined || outcomeOf(origin) === 'fail') {
      report(analysis, 'unexpected', each, { but: 'no client made that change' });
      continue;
    }
    if (latest !== undefined && (successOf(origin)?.index ?? Infinity) < latest.index) {
      const but = `the change to ${formatValue(latest.value)} began after that one had ended, and has a lower revision`;
      report(analysis, 'reordered', each, { but, other: latest });
    }
    if (origin.invoke.index > (latest?.index ?? -1)) latest = origin.invoke;
  }
}

/** An acknowledged change is lost if watchers saw the stream from its start up to a later change, and not this one. */
function checkLost(
  analysis: Analysis,
  delivered: readonly Delivery[],
  changes: readonly Operation[],
): void {
  const beginOf = (each?: Delivery): number => each?.origin?.invoke.index ?? -1;
  let covered: ExactNumber = 0;
  let latest: Delivery | undefined;
  for (const each of delivered.toSorted((one, other) =>
    compareExact(one.revision, other.revision),
  )) {
    if (compareExact(each.after, covered) > 0) continue;
    covered = each.revision;
    if (beginOf(each) > beginOf(latest)) latest = each;
  }
  if (latest === undefined) return;
  const seen = new Set(delivered.map(({ value }) => valueKey(value)));
  for (const change of changes) {
    const done = successOf(change);
    const { value } = change.invoke;
    if (done === null || done.index > beginOf(latest) || seen.has(valueKey(value))) continue;
    const but = `no watcher received the earlier change to ${formatValue(value)}, acknowledged at ${analysis.at(done)}`;
    report(analysis, 'lost', latest, { but, other: done });
  }
}

function report(
  analysis: Analysis,
  kind: Kind,
  delivered: Delivery,
  { but, other }: { readonly but: string; readonly other?: OpEvent },
): void {
  analysis[kind].add({
    severity: 0,
    message: `${describeDelivery(analysis, delivered)}, but ${but}`,
    events: [other, delivered.origin?.invoke, delivered.event].filter((each) => each !== undefined),
    evidence: {
      revision: delivered.revision,
      index: delivered.event.index,
      otherIndex: other?.index ?? null,
    },
  });
}

function describeDelivery({ at }: Analysis, { event, value, revision }: Delivery): string {
  return `process ${event.process} received ${formatValue(value)} as revision ${revision}${formatKeySuffix(event)} at ${at(event)}`;
}

/** Returns the reason why a stream's operations cannot be checked, or null. */
function validateStream(operations: readonly Operation[]): string | null {
  const values = new Set<string | number>();
  const isPair = (each: unknown): boolean =>
    Array.isArray(each) && each.length === 2 && isExactNumber(each[0]);
  for (const operation of operations) {
    const { op, value } = operation.invoke;
    if (op === 'change') {
      if (values.has(valueKey(value))) {
        return `expected each change to have a new value, got ${formatValue(value)} twice`;
      }
      values.add(valueKey(value));
      continue;
    }
    const { value: response } = successOf(operation) ?? { value: [] };
    if (isExactNumber(value) && Array.isArray(response) && response.every(isPair)) continue;
    return `expected a watch of a revision to return [[revision, value], …], got ${formatValue(response)} for ${formatValue(value)}`;
  }
  return null;
}
