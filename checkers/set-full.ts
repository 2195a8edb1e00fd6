import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import { describeEarlyRead, isPastDeadline, listLastRecoveryReads } from './final-reads.ts';
import {
  type Tally,
  createEventTimeFormatter,
  truncateValue,
  formatKeySuffix,
  groupByKey,
  describeUnsupportedOps,
  successOf,
  inconclusive,
  createVerdict,
  hasViolations,
  createTallies,
  type Tallies,
} from './violations.ts';
import { valueKey, formatValue } from './models/value.ts';
import {
  type Element,
  type Read,
  collectElements,
  findFinalMiss,
  countMissesBefore,
  recordObservation,
} from './set-elements.ts';
import type { QueueOptions } from './total-queue.ts';

export interface SetFullOptions extends Pick<QueueOptions, 'delivery'> {
  /** Whether a stale read is allowed. Default: it is a violation, except in broadcast histories. */
  readonly staleReads?: 'forbid' | 'allow';
}

interface Analysis extends Tallies<'lost' | 'stale' | 'duplicated' | 'unexpected'> {
  readonly at: (event: OpEvent) => string;
  /** How long a final read may lack an element after its `add`; null if no read may. */
  readonly settleMs: number | null;
  /** Elements that final reads lack, before their deadline. */
  readonly pending: Tally;
  /** The elements of the current set that are counted as duplicated or unexpected, by kind. */
  readonly reported: Set<string>;
  /** For each element that was not lost: how long, at least, reads lacked it after it was known. */
  readonly invisibleNs: number[];
  /** For each lost element: how long, at least, reads still showed it after it was known. */
  readonly survivedNs: number[];
  attempted: number;
  acknowledged: number;
  recovered: number;
  neverRead: number;
  /** Lost elements that one final read lacks, although the read that began last shows them. */
  lostOnSomeReplicas: number;
}

/**
 * Checks a grow-only set: `add` takes an element, and `read` returns all elements. Once an element
 * is known to be in the set, every later read must show it. It is `lost` if it is missing from the
 * read that began last or from any final read, and `stale` if it is missing only from other reads.
 * No read may show an element twice, or one whose `add` had not begun. Each key is a separate set.
 * Time is linear in the size of the reads, plus O(n log n). Based on Jepsen's `set-full` checker.
 */
export function setFull(options: SetFullOptions & { readonly settleMs?: number } = {}): Checker {
  const { staleReads: wanted, settleMs = 0 } = options;
  return {
    name: 'set-full',
    summary:
      wanted !== 'allow'
        ? 'every read showed all elements that were known to be in the set, and no others than were added'
        : 'the last reads showed all elements that were known to be in the set, and no others than were added',
    isIrrevocable: (verdict) =>
      verdict.details?.staleReads === 'forbid' ||
      hasViolations('unexpected', 'duplicated')(verdict),
    check(history) {
      const all = operationsOf(history);
      // A broadcast guarantees only eventual delivery.
      const isBroadcast = all.some(({ invoke }) => invoke.op === 'broadcast');
      const staleReads = wanted ?? (isBroadcast ? 'allow' : 'forbid');
      const operations = isBroadcast ? all.map(renameBroadcast) : all;
      const problem =
        describeUnsupportedOps(operations, ['add', 'read']) ?? validateReads(operations);
      if (problem !== null) return inconclusive('set-full', problem);
      const analysis = createAnalysis(operations, staleReads === 'allow' ? settleMs : null);
      for (const own of groupByKey(operations).values()) checkSet(analysis, own);
      const { lost, stale, duplicated, unexpected, invisibleNs, recovered, neverRead } = analysis;
      const { attempted, acknowledged, survivedNs } = analysis;
      const details: JsonObject = {
        attempted,
        acknowledged,
        seen: invisibleNs.length,
        neverRead,
        recovered,
        staleReads,
        lostOnSomeReplicas: analysis.lostOnSomeReplicas,
        invisibleAtLeastNs: quantiles(invisibleNs),
        survivedAtLeastNs: quantiles(survivedNs),
      };
      const violations = {
        lost,
        unexpected,
        ...(options.delivery !== 'at-least-once' && { duplicated }),
      };
      return createVerdict({
        checker: 'set-full',
        violations: staleReads === 'forbid' ? { ...violations, stale } : violations,
        inconclusiveReasons: listInconclusiveReasons(analysis),
        validSummary: `${invisibleNs.length} elements stayed in the set (${recovered} added without an acknowledgment, ${describeLateness(stale)}, ${neverRead} never read)`,
        observations: { stale },
        details,
      });
    },
  };
}

function listInconclusiveReasons({ pending, invisibleNs, settleMs }: Analysis): string[] {
  const worst = pending.worst();
  if (worst !== undefined) return [describeEarlyRead(worst.message, settleMs ?? 0)];
  return invisibleNs.length === 0 ? ['no read began after an element was added'] : [];
}

/** The severity of a stale element is the time for which reads are known to have lacked it. */
function describeLateness(stale: Tally): string {
  const longestNs = stale.worst()?.severity ?? 0;
  return longestNs === 0
    ? `${stale.count()} stale`
    : `${stale.count()} late, one by ${(longestNs / 1e9).toFixed(3)} s or more`;
}

/** Renames Maelstrom's `broadcast` to `add`. */
function renameBroadcast({ invoke, complete }: Operation): Operation {
  const named = (event: OpEvent): OpEvent =>
    event.op === 'broadcast' ? { ...event, op: 'add' } : event;
  return complete === undefined
    ? { invoke: named(invoke) }
    : { invoke: named(invoke), complete: named(complete) };
}

function createAnalysis(operations: readonly Operation[], settleMs: number | null): Analysis {
  return {
    settleMs,
    at: createEventTimeFormatter(operations),
    ...createTallies('pending', 'lost', 'stale', 'duplicated', 'unexpected'),
    reported: new Set(),
    invisibleNs: [],
    survivedNs: [],
    attempted: 0,
    acknowledged: 0,
    recovered: 0,
    neverRead: 0,
    lostOnSomeReplicas: 0,
  };
}

function validateReads(operations: readonly Operation[]): string | null {
  for (const operation of operations) {
    const event = successOf(operation);
    if (event?.op !== 'read' || event.value === null || Array.isArray(event.value)) continue;
    return `expected reads to return an array, got ${formatValue(event.value)}`;
  }
  return null;
}

/** A set may read as null before the first `add`. */
function elementsIn(value: Json): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : [];
}

/** Checks one set; its operations are in the order of their calls. */
function checkSet(analysis: Analysis, operations: readonly Operation[]): void {
  const reads = operations.flatMap((operation): Read[] => {
    const complete = successOf(operation);
    if (complete?.op !== 'read') return [];
    return [{ invoke: operation.invoke, complete, values: elementsIn(complete.value) }];
  });
  const elements = collectElements(operations);
  analysis.reported.clear();
  const failedAdds = collectFailedAdds(operations);
  // If reads may be stale, one replica's final read must not excuse another's.
  const last = new Set(analysis.settleMs === null ? [] : listLastRecoveryReads(reads));
  const finalReads = new Map(
    [...reads.entries()].filter(([, read]) => read.complete.final === true || last.has(read)),
  );
  const shown = reads.map((read, place) =>
    checkRead(analysis, elements, { ...read, place, isFinal: finalReads.has(place) }, failedAdds),
  );
  for (const [place, those] of shown.entries()) {
    for (const element of those) countMissesBefore(element, reads, place);
  }
  for (const element of elements.values()) {
    analysis.attempted++;
    if (element.acknowledged) analysis.acknowledged++;
    checkElement(analysis, element, reads, findFinalMiss(element, finalReads));
  }
}

function collectFailedAdds(operations: readonly Operation[]): Map<string | number, OpEvent> {
  const failed = new Map<string | number, OpEvent>();
  for (const { invoke, complete } of operations) {
    if (invoke.op === 'add' && complete?.phase === 'fail')
      failed.set(valueKey(invoke.value), complete);
  }
  return failed;
}

/**
 * Finds elements that a read must not show, and notes that the others were seen. Returns the elements that
 * were added at some time.
 */
function checkRead(
  analysis: Analysis,
  elements: ReadonlyMap<string | number, Element>,
  read: Read & { readonly place: number; readonly isFinal: boolean },
  failedAdds: ReadonlyMap<string | number, OpEvent>,
): readonly Element[] {
  const { complete, place } = read;
  const shown: Element[] = [];
  const unknownElements = new Set<string | number>();
  const repeated = new Map<string | number, Json>();
  for (const value of read.values) {
    const key = valueKey(value);
    const element = elements.get(key);
    if (element === undefined ? unknownElements.has(key) : element.shownIn === place) {
      repeated.set(key, value);
      continue;
    }
    if (element === undefined) unknownElements.add(key);
    else {
      element.shownIn = place;
      if (read.isFinal) element.finalReads.push(place);
      shown.push(element);
    }
    if (element !== undefined && element.added.index < complete.index) {
      recordObservation(element, read);
    } else {
      const failed = failedAdds.get(key);
      const unexplained = element === undefined ? 'no client added' : 'no client had begun to add';
      const why =
        failed === undefined
          ? `, which ${unexplained}`
          : `, whose add by process ${failed.process} was reported as failed at ${analysis.at(failed)}`;
      reportElement(analysis, 'unexpected', read, { value, how: '', why });
    }
  }
  for (const value of repeated.values()) {
    reportElement(analysis, 'duplicated', read, { value, how: ' more than once', why: '' });
  }
  return shown;
}

/** Counts an element once, however many reads show it. */
function reportElement(
  analysis: Analysis,
  kind: 'unexpected' | 'duplicated',
  { complete }: Read,
  { value, how, why }: { readonly value: Json; readonly how: string; readonly why: string },
): void {
  const { at, reported } = analysis;
  const name = JSON.stringify([kind, valueKey(value)]);
  if (reported.has(name)) return;
  reported.add(name);
  const { process, key, index } = complete;
  const where = key === undefined ? '' : `from key ${JSON.stringify(key)} `;
  analysis[kind].add({
    severity: 0,
    message: `process ${process} read ${where}element ${formatValue(value)}${how} at ${at(complete)}${why}`,
    events: [complete],
    evidence: { value: truncateValue(value), index },
  });
}

function checkElement(
  analysis: Analysis,
  element: Element,
  reads: readonly Read[],
  finalMiss: Read | undefined,
): void {
  const { known } = element;
  if (known === null) return;
  countMissesBefore(element, reads, reads.length);
  const missedBy = reads[element.lastMissed];
  const last = reads.at(-1);
  if (element.seen === null && (last === undefined || last.invoke.index < known.index)) {
    analysis.neverRead++;
    return;
  }
  const lostIn = missedBy === last ? missedBy : finalMiss;
  if (lostIn !== undefined) {
    const violation = describeMissing(analysis, element, { known, missedBy: lostIn.invoke });
    const { settleMs } = analysis;
    if (settleMs && !isPastDeadline(lostIn.invoke, element.added.timeNs, settleMs)) {
      analysis.pending.add(violation);
      return;
    }
    if (lostIn !== last) analysis.lostOnSomeReplicas++;
    analysis.survivedNs.push(Math.max(0, (element.seen?.timeNs ?? 0) - known.timeNs));
    analysis.lost.add(violation);
    return;
  }
  if (!element.acknowledged) analysis.recovered++;
  analysis.invisibleNs.push(missedBy === undefined ? 0 : missedBy.invoke.timeNs - known.timeNs);
  if (missedBy !== undefined) {
    analysis.stale.add(describeMissing(analysis, element, { known, missedBy: missedBy.invoke }));
  }
}

function describeMissing(
  { at }: Analysis,
  { value, missed, seen, acknowledged }: Element,
  { known, missedBy }: { readonly known: OpEvent; readonly missedBy: OpEvent },
) {
  const source = known.op === 'add' ? 'added' : 'read';
  const what = `element ${formatValue(value)}${formatKeySuffix(known)}, ${source} by ${at(known)},`;
  const how = `was missing from ${missedBy.final === true ? 'the final' : 'a'} read that began at ${at(missedBy)}`;
  return {
    severity: missedBy.timeNs - known.timeNs,
    message: `${what} ${how}`,
    events: [known, missedBy],
    // A later read with the element is what makes it stale, and not lost.
    premises: seen !== null && seen.index > missedBy.index ? [seen] : [],
    evidence: {
      value: truncateValue(value),
      acknowledged,
      known: known.index,
      missed,
      lastMissed: missedBy.index,
      invisibleAtLeastNs: missedBy.timeNs - known.timeNs,
      lastSeen: seen?.index ?? null,
    },
  };
}

/** Computes nearest-rank quantiles; empty if there are no samples. */
function quantiles(samples: readonly number[]): JsonObject {
  const sorted = samples.toSorted((one, other) => one - other);
  const rank = (share: number): number => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  if (sorted.length === 0) return {};
  return { min: sorted[0] ?? 0, p50: rank(0.5), p95: rank(0.95), p99: rank(0.99), max: rank(1) };
}
