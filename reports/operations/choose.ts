import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import type { FaultBand } from '../charts/fault-bands.ts';
import {
  type Observations,
  columnAt,
  serviceTimeMs,
  mismatch,
  ok,
  open,
} from '../charts/observations.ts';
import { count, duration } from '../format.ts';
import type { EvidenceRegion } from './evidence-regions.ts';

/** The operations that a page contains, and the rules that selected them. */
export interface OperationSelection {
  /** Indexes into the columns, in order of invocation. */
  readonly indexes: Uint32Array;
  /** One clause per selection rule. Empty if all operations were kept. */
  readonly rules: readonly string[];
}

export interface SelectionOptions {
  readonly regions: readonly EvidenceRegion[];
  readonly bands: readonly FaultBand[];
  readonly limit: number;
}

/**
 * Selects operations deterministically if a page cannot contain all. In order of priority: the
 * operations on a violated key, those around a violation, errors, those around the start and end of
 * faults, the slowest of each interval, and an even sample of the rest. Each rule has a budget, and
 * unused capacity passes to the next.
 */
export function selectOperations(
  seen: Observations,
  { regions, bands, limit }: SelectionOptions,
): OperationSelection {
  if (seen.length <= limit && seen.length === seen.total) {
    return { indexes: Uint32Array.from({ length: seen.length }, (_, at) => at), rules: [] };
  }
  const taken = new Uint8Array(seen.length);
  const selection: Selection = { seen, taken, room: limit };
  const violations = regions.map((each): Span => [each.focusFromNs, each.focusToNs]);
  const transitions = bands.flatMap(faultTransitions);
  const rules = [
    ...selectViolatedKeys(selection, regions),
    ...selectAround(selection, 0.3 * limit, violations, 'each violation'),
    ...selectErrors(selection, 0.25 * limit),
    ...selectAround(selection, 0.25 * limit, transitions, 'the beginning and end of each fault'),
    ...selectSlowest(selection),
    ...selectRest(selection),
  ];
  const indexes = new Uint32Array(limit - selection.room);
  let next = 0;
  for (let at = 0; at < seen.length; at++) if (taken[at] === 1) indexes[next++] = at;
  return { indexes, rules };
}

/** A selection in progress. */
interface Selection {
  readonly seen: Observations;
  /** 1 for each operation that is selected. */
  readonly taken: Uint8Array;
  /** How many more operations may be selected. */
  room: number;
}

function take(selection: Selection, at: number): boolean {
  if (selection.taken[at] === 1) return true;
  if (selection.room === 0) return false;
  selection.taken[at] = 1;
  selection.room--;
  return true;
}

/** Selects all operations on a violated key for the duration of the violation. */
function selectViolatedKeys(selection: Selection, regions: readonly EvidenceRegion[]): string[] {
  const { seen } = selection;
  if (regions.length === 0) return [];
  const numbers = new Map([...seen.keys].map(([key, number]) => [String(key), number]));
  let complete = true;
  for (const { key, fromNs, toNs } of regions) {
    const number = key === null ? undefined : numbers.get(key);
    if (number === undefined) continue;
    for (let at = 0; at < seen.length; at++) {
      if (columnAt(seen.key, at) !== number || !touches(seen, at, fromNs, toNs)) continue;
      complete = take(selection, at) && complete;
    }
  }
  return complete ? ['all operations on the violated keys during the violation'] : [];
}

function touches(seen: Observations, at: number, fromNs: number, toNs: number): boolean {
  const end = columnAt(seen.endNs, at);
  return columnAt(seen.callNs, at) <= toNs && !(end < fromNs);
}

type Span = readonly [fromNs: number, toNs: number];

/** Margins to try before and after a span, widest first, in milliseconds. */
const margins = [5000, 2000, 1000, 500, 200, 100, 50, 20, 10, 5, 2, 1, 0];

/** Selects all operations near the spans, with the widest margin that fits the budget. */
function selectAround(
  selection: Selection,
  budget: number,
  spans: readonly Span[],
  what: string,
): string[] {
  if (spans.length === 0) return [];
  const { seen, taken } = selection;
  const max = Math.min(budget, selection.room);
  for (const marginMs of margins) {
    const near = createOverlapTest(spans, marginMs * 1e6);
    const indexes: number[] = [];
    for (let at = 0; at < seen.length && indexes.length <= max; at++) {
      if (taken[at] === 0 && near(columnAt(seen.callNs, at), columnAt(seen.endNs, at)))
        indexes.push(at);
    }
    if (indexes.length > max) continue;
    for (const at of indexes) take(selection, at);
    return [marginMs === 0 ? `all during ${what}` : `all within ${duration(marginMs)} of ${what}`];
  }
  return [];
}

/** Returns a test for whether an operation overlaps any span, widened by the margin. */
function createOverlapTest(spans: readonly Span[], marginNs: number) {
  const merged: [number, number][] = [];
  for (const [from, to] of [...spans].sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last !== undefined && from - marginNs <= last[1])
      last[1] = Math.max(last[1], to + marginNs);
    else merged.push([from - marginNs, to + marginNs]);
  }
  return (callNs: number, endNs: number): boolean => {
    const first = findPartitionPoint(merged.length, (at) => (merged[at]?.[1] ?? Infinity) < callNs);
    const span = merged[first];
    // An incomplete operation counts only at its start, or it would overlap everything later.
    return span !== undefined && span[0] <= (Number.isNaN(endNs) ? callNs : endNs);
  };
}

function faultTransitions({ beginS, activeS, healS, endS }: FaultBand): Span[] {
  return [
    [beginS * 1e9, (activeS ?? endS) * 1e9],
    [healS * 1e9, endS * 1e9],
  ];
}

/**
 * Selects failed and indeterminate operations, or an even sample of them. Mismatches are not
 * errors.
 */
function selectErrors(selection: Selection, budget: number): string[] {
  const isError = (at: number): boolean =>
    ![ok, mismatch].includes(columnAt(selection.seen.outcome, at));
  const { found, every } = sampleEvenly(selection, budget, isError);
  if (found === 0) return [];
  return [every === 1 ? 'all errors' : `every ${ordinal(every)} error`];
}

const slowCells = 400;

/** Selects the slowest operation of each interval, which even sampling would miss. */
function selectSlowest(selection: Selection): string[] {
  const { seen } = selection;
  const endNs = columnAt(seen.callNs, seen.length - 1) + 1;
  const best = new Int32Array(slowCells).fill(-1);
  for (let at = 0; at < seen.length; at++) {
    if (columnAt(seen.outcome, at) === open) continue;
    const cell = Math.min(
      slowCells - 1,
      Math.floor((columnAt(seen.callNs, at) / endNs) * slowCells),
    );
    const known = best[cell] ?? -1;
    if (known < 0 || serviceTimeMs(seen, at) > serviceTimeMs(seen, known)) best[cell] = at;
  }
  for (const at of best) if (at >= 0) take(selection, at);
  return [`the slowest of each ${duration(endNs / slowCells / 1e6)}`];
}

function selectRest(selection: Selection): string[] {
  const { found, every } = sampleEvenly(selection, selection.room, () => true);
  if (found === 0) return [];
  return [every === 1 ? 'all others' : `every ${ordinal(every)} of the others`];
}

/** Selects every n-th matching operation of the remaining ones, with n chosen to fit the budget. */
function sampleEvenly(selection: Selection, budget: number, isWanted: (at: number) => boolean) {
  const { seen, taken } = selection;
  const wanted: number[] = [];
  for (let at = 0; at < seen.length; at++) if (taken[at] === 0 && isWanted(at)) wanted.push(at);
  const max = Math.floor(Math.min(budget, selection.room));
  const every = max === 0 ? Infinity : Math.max(1, Math.ceil(wanted.length / max));
  for (let at = 0; at < wanted.length; at += every) take(selection, wanted[at] ?? 0);
  return { found: every === Infinity ? 0 : wanted.length, every };
}

/** `2nd`, `3rd`, `11th`. */
function ordinal(number: number): string {
  const tens = number % 100;
  const suffix = tens > 10 && tens < 14 ? 'th' : (['th', 'st', 'nd', 'rd'][number % 10] ?? 'th');
  return `${count(number)}${suffix}`;
}
