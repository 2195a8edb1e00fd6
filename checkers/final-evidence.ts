/* A checker finds no violation in a lost update that nothing observes. This counts those that were observed. */
import { type FaultEvent, type Op, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { collectFaultSpans } from '../core/faults/fault-spans.ts';
import type { History } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { CheckerSpec } from '../core/workload/workload.ts';
import { valueKey } from './models/value.ts';

/** The acknowledged updates whose effect the final reads, or the drain of a queue, returned. */
export interface FinalEvidence {
  readonly total: number;
  /** Those that were acknowledged during a fault, or within `marginNs` of it. */
  readonly aroundFaults: number;
  /** The faults around which any update was acknowledged. */
  readonly faults: number;
  /** Those of them with a verified update. */
  readonly coveredFaults: number;
  /** Increments whose loss indeterminate ones could have made up for. */
  readonly ambiguous: number;
}

const marginNs = 2e9;

/** How a result shows an update: as its value or one of its elements, or as part of a sum. */
type Effect = 'value' | 'sum';

/** By the name of a model or a checker. */
const effects: Readonly<Record<string, Effect>> = {
  register: 'value',
  'cas-register': 'value',
  kv: 'value',
  'convergent-register': 'value',
  'rw-register': 'value',
  'append-list': 'value',
  'list-append': 'value',
  'set-full': 'value',
  'total-queue': 'value',
  counter: 'sum',
  'counter-bounds': 'sum',
  'convergent-counter': 'sum',
};

/** What an operation, or a part of a transaction, wrote to a key or returned from it. */
interface Access {
  readonly isUpdate: boolean;
  readonly key: unknown;
  readonly value: Json;
}

/** Returns null if the history has no final reads, or if they do not show single updates. */
export function collectFinalEvidence(
  history: History,
  spec: CheckerSpec | undefined,
  init?: Json,
): FinalEvidence | null {
  const effect = effects[spec?.model ?? spec?.name ?? ''];
  if (effect === undefined) return null;
  const { results, faultEvents } = collectFinalResults(history);
  if (results.size === 0) return null;
  const sums = effect === 'sum' ? sumUpdates(history, Number(init ?? 0)) : undefined;
  const isShown = ({ key, value }: Access): boolean =>
    results.get(key)?.has(valueKey(sums?.get(key) ?? value)) === true;
  const windows = collectFaultSpans(faultEvents).map(({ begin, end }) => ({
    fromNs: begin.timeNs - marginNs,
    toNs: (end?.timeNs ?? Infinity) + marginNs,
    hasUpdate: false,
    isCovered: false,
  }));
  const counts = { total: 0, aroundFaults: 0, ambiguous: 0 };
  visitUpdates(history, (update, { phase, timeNs }) => {
    if (phase !== 'ok') return;
    const isVerified = isShown(update);
    const around = windows.filter(({ fromNs, toNs }) => fromNs <= timeNs && timeNs <= toNs);
    for (const window of around) {
      window.hasUpdate = true;
      window.isCovered ||= isVerified;
    }
    if (isVerified) counts.total++;
    if (isVerified && around.length > 0) counts.aroundFaults++;
    if (!isVerified && effect === 'sum') counts.ambiguous++;
  });
  return {
    ...counts,
    faults: windows.filter(({ hasUpdate }) => hasUpdate).length,
    coveredFaults: windows.filter(({ isCovered }) => isCovered).length,
  };
}

/** Whether a checker that found no loss had the evidence to find one. */
export function isConclusive({ total, faults, coveredFaults, ambiguous }: FinalEvidence): boolean {
  return total > 0 && coveredFaults === faults && ambiguous === 0;
}

function collectFinalResults(history: History): {
  readonly results: ReadonlyMap<unknown, ReadonlySet<unknown>>;
  readonly faultEvents: readonly FaultEvent[];
} {
  const results = new Map<unknown, Set<unknown>>();
  const faultEvents: FaultEvent[] = [];
  for (const event of history.events()) {
    if (isFaultEvent(event)) faultEvents.push(event);
    else if (event.phase === 'ok' && (event.stage === 'recovery' || event.final === true)) {
      for (const { key, value } of listAccesses(event).filter(({ isUpdate }) => !isUpdate)) {
        const shown = results.get(key) ?? new Set();
        results.set(key, shown);
        const elements = Array.isArray(value) ? (value as readonly Json[]) : [];
        // An absent key does not prove a deletion: all of its updates may be lost.
        if (value !== null) shown.add(valueKey(value));
        for (const element of elements) shown.add(valueKey(element));
      }
    }
  }
  return { results, faultEvents };
}

/** Returns the value of each counter if all its indeterminate updates count too. Any other may hide a loss. */
function sumUpdates(history: History, init: number): ReadonlyMap<unknown, number> {
  const sums = new Map<unknown, number>();
  visitUpdates(history, ({ key, value }, { phase }) => {
    if (phase !== 'fail') sums.set(key, (sums.get(key) ?? init) + Number(value));
  });
  return sums;
}

/** Visits every update with its last event, which is its invocation if it never completed. */
function visitUpdates(history: History, visit: (update: Access, last: OpEvent) => void): void {
  const open = new Map<number, OpEvent>();
  const close = (last: OpEvent): void => {
    for (const access of listAccesses(open.get(last.process) ?? last)) {
      if (access.isUpdate) visit(access, last);
    }
    open.delete(last.process);
  };
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') open.set(event.process, event);
    else close(event);
  }
  for (const invoke of open.values()) close(invoke);
}

function listAccesses({ op, key, value }: Op): readonly Access[] {
  const parts = Array.isArray(value) ? (value as readonly Json[]) : [];
  switch (op) {
    case 'txn':
      return (parts as readonly (readonly [string, Json, Json])[]).map((part) => ({
        isUpdate: part[0] !== 'r',
        key: part[1],
        value: part[2],
      }));
    case 'read':
    case 'dequeue':
    case 'drain':
      return [{ isUpdate: false, key, value }];
    case 'cas':
      return [{ isUpdate: true, key, value: parts[1] ?? null }];
    case 'decrement':
      return [{ isUpdate: true, key, value: -Number(value) }];
    default:
      return [{ isUpdate: true, key, value }];
  }
}
