import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import { type Json, type JsonObject, isObject } from '../core/json.ts';
import { nameReader } from './final-reads.ts';
import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  truncateValue,
  groupByKey,
  outcomeOf,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
  hasViolations,
  createTallies,
  type Tallies,
} from './violations.ts';
import { valueKey, formatValue } from './models/value.ts';

export interface DhtOptions {
  /** The cluster size, which bounds the mean number of hops per lookup. */
  readonly nodes?: number;
}

/**
 * The input of a `get` or `lookup` that was invoked after all faults were healed and all nodes
 * reported that they were stable.
 */
export const atRest = 'at rest';

/** The result of a `lookup`. */
interface LookupResult {
  readonly owner: string;
  /** Hops from the queried node to the owner. */
  readonly hops: number;
  /** The owner's distance from the key, in the DHT's metric. */
  readonly distance: number;
  /** The queried node's distance from the key. */
  readonly ownDistance: number;
}

interface Analysis extends Tallies<'lost' | 'foreign' | 'different' | 'owners' | 'misplaced'> {
  readonly at: (event: OpEvent) => string;
  /** Histogram of hop counts for lookups after recovery. */
  readonly hops: Map<number, number>;
  readonly nodes: Set<string>;
  found: number;
}

/**
 * Checks the guarantees of a distributed hash table. During churn, a get may return nothing or a
 * stale value; only a value that was never put is always a violation. Once the cluster is stable,
 * every node must return the same value for every acknowledged key; all nodes must name the same
 * owner, which no queried node is closer than; and the mean hop count must be logarithmic in the
 * number of nodes. Time is linear.
 */
export function dht({ nodes }: DhtOptions = {}): Checker {
  return {
    name: 'dht',
    summary:
      'once the cluster was stable, every node found every acknowledged key at one owner, and no get returned an unwritten value',
    isIrrevocable: hasViolations('foreign'),
    check(history) {
      const operations = operationsOf(history);
      const problem = describeUnsupportedOps(operations, ['put', 'get', 'lookup']);
      if (problem !== null) return inconclusive('dht', problem);
      const tallies = createTallies('lost', 'foreign', 'different', 'owners', 'misplaced');
      const analysis: Analysis = {
        at: createEventTimeFormatter(operations),
        ...tallies,
        hops: new Map(),
        nodes: new Set(),
        found: 0,
      };
      for (const own of groupByKey(operations).values()) {
        checkValues(analysis, own);
        checkOwner(analysis, own);
      }
      const { found } = analysis;
      const far = checkHops(analysis, nodes);
      return createVerdict({
        checker: 'dht',
        violations: { ...tallies, far },
        inconclusiveReasons:
          found === 0 ? ['no acknowledged key was read after the cluster was stable'] : [],
        validSummary: `${analysis.nodes.size} nodes found all ${found} acknowledged keys; ${describeHops(analysis)}`,
        details: { found, nodes: analysis.nodes.size, hops: hopHistogram(analysis) },
      });
    },
  };
}

function checkValues(analysis: Analysis, operations: readonly Operation[]): void {
  const { at, foreign, lost, different } = analysis;
  const puts = new Map<string | number, Operation>();
  let acknowledged: OpEvent | null = null;
  for (const operation of operations) {
    if (operation.invoke.op !== 'put' || outcomeOf(operation) === 'fail') continue;
    const name = valueKey(operation.invoke.value);
    if (!puts.has(name)) puts.set(name, operation);
    acknowledged ??= successOf(operation);
  }
  let first: OpEvent | null = null;
  for (const { invoke, complete } of operations) {
    if (invoke.op !== 'get' || complete?.phase !== 'ok') continue;
    const { value } = complete;
    const put = puts.get(valueKey(value));
    const isStable = invoke.value === atRest;
    if (isStable) analysis.nodes.add(nameReader(complete));
    const about = `${nameReader(complete)} got ${formatValue(value)} of key ${formatValue(keyOf(complete))} at ${at(complete)}`;
    const evidence = { key: keyOf(complete), value: truncateValue(value), index: complete.index };
    if (value === null) {
      if (!isStable || acknowledged === null) continue;
      const message = `${about}, although the cluster was stable and ${formatValue(acknowledged.value)} had been acknowledged at ${at(acknowledged)}`;
      lost.add({ severity: 0, message, events: [acknowledged, complete], evidence });
    } else if (put === undefined || put.invoke.index > complete.index) {
      foreign.add({
        severity: 0,
        message: `${about}, which was never put there`,
        events: [complete],
        evidence,
      });
    } else if (isStable && outcomeOf(put) === 'ok') {
      // An indeterminate put may still take effect, even now.
      first ??= complete;
      if (valueKey(first.value) === valueKey(value)) continue;
      const message = `${about}, although the cluster was stable and ${nameReader(first)} had got ${formatValue(first.value)}`;
      different.add({ severity: 0, message, events: [first, complete], evidence });
    }
  }
  if (acknowledged !== null && operations.some(({ invoke }) => invoke.value === atRest)) {
    analysis.found++;
  }
}

function checkOwner(analysis: Analysis, operations: readonly Operation[]): void {
  const { at, owners, misplaced, hops } = analysis;
  let first: { readonly event: OpEvent; readonly result: LookupResult } | null = null;
  let nearest: { readonly event: OpEvent; readonly distance: number } | null = null;
  for (const { invoke, complete } of operations) {
    if (invoke.op !== 'lookup' || invoke.value !== atRest || complete?.phase !== 'ok') continue;
    const result = parseLookupResult(complete.value);
    if (result === null) continue;
    hops.set(result.hops, (hops.get(result.hops) ?? 0) + 1);
    first ??= { event: complete, result };
    if (nearest === null || result.ownDistance < nearest.distance) {
      nearest = { event: complete, distance: result.ownDistance };
    }
    if (first.result.owner === result.owner) continue;
    const key = formatValue(keyOf(complete));
    owners.add({
      severity: 0,
      message:
        `${nameReader(complete)} said at ${at(complete)} that ${result.owner} owns key ${key}, ` +
        `although the cluster was stable and ${nameReader(first.event)} had named ` +
        first.result.owner,
      events: [first.event, complete],
      evidence: { key: keyOf(complete), first: first.event.index, index: complete.index },
    });
  }
  if (first === null || nearest === null || nearest.distance >= first.result.distance) return;
  const { event, result } = first;
  misplaced.add({
    severity: result.distance - nearest.distance,
    message:
      `${nameReader(event)} said at ${at(event)} that ${result.owner} owns key ` +
      `${formatValue(keyOf(event))}, although the cluster was stable and ` +
      `${nameReader(nearest.event)} is nearer to it`,
    events: [nearest.event, event],
    evidence: { key: keyOf(event), index: event.index, nearer: nearest.event.index },
  });
}

function parseLookupResult(value: Json): LookupResult | null {
  if (!isObject(value)) return null;
  const { owner, hops, distance, ownDistance } = value;
  const areNumbers = [hops, distance, ownDistance].every((each) => typeof each === 'number');
  return typeof owner === 'string' && areNumbers ? (value as unknown as LookupResult) : null;
}

/** The mean of fewer lookups is too noisy to check. */
const minLookups = 20;

/**
 * Chord's mean is half the logarithm (Stoica et al. 2001). The margin allows for variance in small
 * clusters.
 */
function maxMeanHops(nodes: number): number {
  return Math.log2(nodes) + 1;
}

function checkHops(analysis: Analysis, nodes: number | undefined): Tally {
  const far = createTally();
  const { mean, count } = computeMeanHops(analysis);
  if (nodes === undefined || count < minLookups || mean <= maxMeanHops(nodes)) return far;
  const message = `it took ${mean.toFixed(1)} steps in the mean to find an owner among ${nodes} nodes, more than ${maxMeanHops(nodes).toFixed(1)}`;
  far.add({ severity: mean, message, evidence: hopHistogram(analysis) });
  return far;
}

function computeMeanHops({ hops }: Analysis): { readonly mean: number; readonly count: number } {
  let sum = 0;
  let count = 0;
  for (const [steps, times] of hops) {
    sum += steps * times;
    count += times;
  }
  return { mean: count === 0 ? 0 : sum / count, count };
}

/** Returns the histogram of hop counts: `{ "0": 12, "1": 30, … }`. */
function hopHistogram({ hops }: Analysis): JsonObject {
  const sorted = [...hops].sort(([one], [other]) => one - other);
  return Object.fromEntries(sorted.map(([steps, times]) => [String(steps), times]));
}

/** `steps to owners: 0 × 12, 1 × 30 (mean 0.7)` */
function describeHops(analysis: Analysis): string {
  const counts = Object.entries(hopHistogram(analysis));
  if (counts.length === 0) return 'no owner was looked up';
  const message = counts.map(([steps, times]) => `${steps} × ${Number(times)}`).join(', ');
  return `steps to owners: ${message} (mean ${computeMeanHops(analysis).mean.toFixed(1)})`;
}

function keyOf({ key = '' }: OpEvent): string | number {
  return key;
}
