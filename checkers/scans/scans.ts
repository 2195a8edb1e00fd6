import { entryReads, entryUpdates } from '../../core/history/entries.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type Operation, operationsOf } from '../../core/history/history.ts';
import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { formatValue, sameValue } from '../models/value.ts';
import {
  createEventTimeFormatter,
  createTallies,
  createVerdict,
  describeUnsupportedOps,
  formatKeySuffix,
  groupByKey,
  inconclusive,
} from '../violations.ts';
import { createCheckSignal } from '../work.ts';
import {
  type Access,
  MalformedOperation,
  type SplitOperation,
  splitOperations,
} from './accesses.ts';
import { type Conflict, type Part, orderEachEntry, orderWholeMap } from './orders.ts';

export interface ScanOptions {
  /** With `atomic`, each scan must show its range at one moment. Default: `per-key`. */
  readonly scans?: 'per-key' | 'atomic';
}

/** The most severe first. */
const kinds = [
  'unexpected',
  'ownUpdateMissed',
  'missing',
  'outdated',
  'outsideRange',
  'repeated',
  'unordered',
  'notAtomic',
] as const;

interface Violation {
  readonly kind: (typeof kinds)[number];
  readonly operation: Operation;
  /** A predicate of that operation. */
  readonly what: string;
  readonly others: readonly Part[];
}

/**
 * Checks ordered maps. Every iterator returns its entries in order, each once, and shows each entry
 * as it was at some moment of the scan. That is the same as a linearizable read of each entry in the
 * range, so the checker splits all operations into accesses of single entries.
 */
export function scans({ scans: guarantee = 'per-key' }: ScanOptions = {}): Checker {
  const isAtomic = guarantee === 'atomic';
  return {
    name: 'scans',
    summary: isAtomic
      ? 'every scan returned its range in order, as it was at one moment of the scan'
      : 'every scan returned its range in order, and each entry as it was at some moment of the scan',
    isIrrevocable: () => true,
    async check(history, context = {}) {
      const operations = operationsOf(history);
      const unsupported = describeUnsupportedOps(operations, [...entryReads, ...entryUpdates]);
      if (unsupported !== null) return inconclusive('scans', unsupported);
      try {
        return await checkMaps(operations, isAtomic, context);
      } catch (error) {
        if (error instanceof MalformedOperation) return inconclusive('scans', error.message);
        throw error;
      }
    },
  };
}

async function checkMaps(
  operations: readonly Operation[],
  isAtomic: boolean,
  context: CheckContext,
): Promise<Verdict> {
  const { maxSteps, maxMemoryMb } = context;
  const limits = {
    signal: createCheckSignal(context),
    ...(maxSteps !== undefined && { maxSteps }),
    ...(maxMemoryMb !== undefined && { maxMemoryMb }),
  };
  const at = createEventTimeFormatter(operations);
  const violations = createTallies(...kinds);
  const undecided: string[] = [];
  const maps = groupByKey(operations);
  let reads = 0;
  for (const own of maps.values()) {
    const split = splitOperations(own);
    reads += split.filter(({ accesses }) => accesses.some(({ isWrite }) => !isWrite)).length;
    const { found, whyUndecided } = await checkMap(split, isAtomic, limits);
    if (whyUndecided !== undefined) undecided.push(whyUndecided);
    for (const { kind, operation, what, others } of found) {
      const event = getLastEvent(operation);
      const related = new Set(others.map((part) => getLastEvent(part.operation)));
      related.delete(event);
      violations[kind].add({
        severity: -event.index,
        message: `the ${event.op}${formatKeySuffix(event)} by process ${event.process} at ${at(event)} ${what}`,
        events: [...related, event],
        evidence: { index: event.index },
      });
    }
  }
  const shown = isAtomic ? 'each scan was atomic' : 'each entry was linearizable';
  return createVerdict({
    checker: 'scans',
    violations,
    inconclusiveReasons: reads === 0 ? ['no read of an entry succeeded'] : undecided,
    validSummary: `${shown} in ${operations.length} operations on ${maps.size} ordered maps`,
    details: { maps: maps.size, reads },
  });
}

async function checkMap(
  split: readonly SplitOperation[],
  isAtomic: boolean,
  context: CheckContext,
): Promise<{ readonly found: readonly Violation[]; readonly whyUndecided: string | undefined }> {
  const defects = split.flatMap(({ operation, defect }) =>
    defect === undefined ? [] : { ...defect, operation, others: [] },
  );
  const entries = await orderEachEntry(split, context);
  const found = [...defects, ...entries.conflicts.map((each) => describeWrongEntry(each, split))];
  if (!isAtomic || found.length > 0) return { found, whyUndecided: entries.whyUndecided };
  const { conflicts, whyUndecided } = await orderWholeMap(split, context);
  return { found: conflicts.map(describeMixedState), whyUndecided };
}

function describeWrongEntry(
  { culprit: { operation, accesses }, others }: Conflict,
  split: readonly SplitOperation[],
): Violation {
  const [{ name, value }] = accesses as readonly [Access];
  if (value === null) {
    const what = `did not find ${formatValue(name)}, which was present`;
    return { kind: 'missing', operation, what, others };
  }
  const endIndex = getLastEvent(operation).index;
  const wasWritten = split
    .filter((each) => each.operation.invoke.index < endIndex)
    .flatMap((each) => each.accesses)
    .some((each) => each.isWrite && each.name === name && sameValue(each.value, value));
  const found = `found ${formatValue(name)} with the value ${formatValue(value)}`;
  return wasWritten
    ? { kind: 'outdated', operation, what: `${found}, which had been deleted or replaced`, others }
    : { kind: 'unexpected', operation, what: `${found}, which no client had committed`, others };
}

function describeMixedState({ culprit: { operation }, others }: Conflict): Violation {
  const what = 'has a result that is impossible if each scan shows one moment';
  return { kind: 'notAtomic', operation, what, others };
}

function getLastEvent({ invoke, complete }: Operation): OpEvent {
  return complete ?? invoke;
}
