import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { listLastRecoveryReads } from './final-reads.ts';
import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  truncateValue,
  maxExamples,
  groupByKey,
  outcomeOf,
  successOf,
  createVerdict,
} from './violations.ts';
import { valueKey, toCanonicalJson, formatValue } from './models/value.ts';

export interface ConvergenceOptions {
  /** The read-only operations. All others count as updates. Default: `read` and `get`. */
  readonly readings?: readonly string[];
  /** Use `ignored` if the values are sets, read as arrays in any order. Default: `matters`. */
  readonly order?: 'matters' | 'ignored';
  /**
   * Milliseconds after which an indeterminate update has either reached every node or never will.
   * Default: unlimited, so reads that disagree after such an update prove nothing.
   */
  readonly settleMs?: number;
}

interface Analysis {
  readonly at: (event: OpEvent) => string;
  readonly diverged: Tally;
  readonly perhaps: Tally;
  readonly nameOf: (value: Json) => string | number;
  readonly readings: readonly string[];
  readonly settleNs: number;
  agreed: number;
  alone: number;
  unread: number;
}

/**
 * Checks eventual consistency: after the last update of a key, its replicas converge. The checker
 * considers the reads that began after their key's last update had returned. The last such read on
 * each node (or of each process, if the history does not name nodes) must return the same value.
 * Keys are checked independently, in O(n log n). The checker cannot detect an update that all nodes
 * lost, or an unwritten value that all nodes return.
 */
export function convergence(options: ConvergenceOptions = {}): Checker {
  const { readings = ['read', 'get'], order = 'matters', settleMs = Infinity } = options;
  return {
    name: 'convergence',
    summary: 'after the last update of a key, the last reads of all nodes agree on it',
    check(history) {
      const operations = operationsOf(history);
      const analysis: Analysis = {
        at: createEventTimeFormatter(operations),
        diverged: createTally(),
        perhaps: createTally(),
        nameOf: order === 'matters' ? valueKey : multisetKey,
        readings,
        settleNs: settleMs * 1e6,
        agreed: 0,
        alone: 0,
        unread: 0,
      };
      for (const [key, own] of groupByKey(operations)) checkKey(analysis, key, own);
      const { diverged, perhaps, agreed, alone, unread } = analysis;
      return createVerdict({
        checker: 'convergence',
        violations: { diverged },
        inconclusiveReasons: listInconclusiveReasons(analysis),
        validSummary: `the last reads of ${agreed} keys agree on all nodes (${alone} more keys were read on one node only, ${unread} on none)`,
        observations: { perhaps },
        details: { agreed, alone, unread },
      });
    },
  };
}

function listInconclusiveReasons({ perhaps, agreed, diverged }: Analysis): string[] {
  const inconclusiveReasons: string[] = [];
  const first = perhaps.worst();
  if (first !== undefined) {
    inconclusiveReasons.push(
      `${first.message}, but an update of unknown outcome may have changed it between the reads (${perhaps.count()} such keys)`,
    );
  }
  if (agreed + diverged.count() + perhaps.count() === 0) {
    inconclusiveReasons.push('no key was read on two nodes after its last update');
  }
  return inconclusiveReasons;
}

function checkKey(analysis: Analysis, key: string, own: readonly Operation[]): void {
  const { readings } = analysis;
  const updates = own.filter(
    (each) => !readings.includes(each.invoke.op) && outcomeOf(each) !== 'fail',
  );
  const over = updates.reduce((last, each) => Math.max(last, successOf(each)?.index ?? -1), -1);
  const lastOf = new Map<string | number, OpEvent>();
  const beganNs = new Map<OpEvent, number>();
  const reads = own.filter(({ invoke }) => readings.includes(invoke.op));
  // A run reads every key once its replicas have had time to converge. Earlier reads may be stale.
  const recovered = listLastRecoveryReads(reads);
  for (const operation of recovered.length > 0 ? recovered : reads) {
    const { invoke } = operation;
    const event = successOf(operation);
    if (event === null || invoke.index < over) continue;
    beganNs.set(event, invoke.timeNs);
    const place = event.node ?? invoke.node ?? event.process;
    const before = lastOf.get(place);
    if (before === undefined || before.index < event.index) lastOf.set(place, event);
  }
  const last = [...lastOf.values()];
  const views = Map.groupBy(last, ({ value }) => analysis.nameOf(value));
  if (last.length === 0) analysis.unread++;
  else if (last.length === 1) analysis.alone++;
  else if (views.size === 1) analysis.agreed++;
  else {
    const firstNs = last.reduce((min, read) => Math.min(min, beganNs.get(read) ?? 0), Infinity);
    const isInconclusive = updates.some(
      (each) => outcomeOf(each) === 'info' && firstNs - each.invoke.timeNs < analysis.settleNs,
    );
    const tally = isInconclusive ? analysis.perhaps : analysis.diverged;
    tally.add(describeDivergence(analysis, key, [...views.values()]));
  }
}

/** Builds the violation for a key. `views` are its last reads, grouped by result. */
function describeDivergence({ at }: Analysis, key: string, views: readonly (readonly OpEvent[])[]) {
  const bySize = views.toSorted((one, other) => other.length - one.length);
  const clauses = bySize.slice(0, 4).map((events) => {
    const [first] = events;
    if (first === undefined) return '';
    const more = events.length > 1 ? ` and ${events.length - 1} others` : '';
    return `${describeReader(first)}${more} read ${formatValue(first.value)} at ${at(first)}`;
  });
  const left = bySize.length > 4 ? `, and ${bySize.length - 4} other values` : '';
  return {
    severity: views.length,
    message: `after all updates${key === '' ? '' : ` of key ${JSON.stringify(key)}`}, ${clauses.join(', but ')}${left}`,
    events: bySize.slice(0, 4).flatMap((events) => events.slice(0, 1)),
    evidence: {
      key,
      views: bySize.slice(0, maxExamples).map((events) => ({
        value: truncateValue(events[0]?.value ?? null),
        readers: events.slice(0, maxExamples).map(describeReader),
        indexes: events.slice(0, maxExamples).map(({ index }) => index),
      })),
    },
  };
}

function describeReader({ node, process }: OpEvent): string {
  return node === undefined ? `process ${process}` : `node ${node}`;
}

/** Returns a key that is equal for arrays with the same elements in any order. */
function multisetKey(value: Json): string | number {
  if (!Array.isArray(value)) return valueKey(value);
  const names = (value as readonly Json[]).map(toCanonicalJson);
  return `[${names.sort().join(',')}]`;
}
