import { findMin } from '../../core/arrays.ts';
import type { FaultEvent } from '../../core/event.ts';
import { type FaultPhases, assembleFaults } from '../../core/fault-spans.ts';
import { isObject } from '../../core/json.ts';
import { shorten } from '../markup/visible.ts';

/**
 * The timing of one fault in seconds: injection starts at `beginS`, the fault is active from
 * `activeS` to `healS`, and healing finishes at `endS`.
 */
export interface FaultBand {
  readonly kind: string;
  /** Alternative labels, longest first. A chart uses the first that fits. */
  readonly labels: readonly string[];
  readonly beginS: number;
  /** `null` if the injection failed. */
  readonly activeS: number | null;
  readonly healS: number;
  readonly endS: number;
  readonly failed: boolean;
  /** The row of the label. Overlapping bands use different lanes. `null` if no lane was free. */
  readonly lane: number | null;
}

/** A band that has no lane yet. */
export type Band = Omit<FaultBand, 'lane'>;

/** Creates a band that is in effect from its beginning to its end. */
export function createBand(
  kind: string,
  labels: readonly string[],
  beginS: number,
  endS: number,
): Band {
  return { kind, labels, beginS, activeS: beginS, healS: endS, endS, failed: false };
}

/** Kinds of band that are not faults. */
export const nonFaultKinds: readonly string[] = ['warm-up', 'final reads', 'idle'];

/** Maximum number of faults to draw. The subtitle notes if there are more. */
export const maxBands = 400;
const maxLanes = 5;

/**
 * Builds the shaded time ranges that show faults in charts, sorted by start time. A fault without
 * an end lasts until `lastNs`.
 */
export function buildFaultBands(events: readonly FaultEvent[], lastNs: number): FaultBand[] {
  const faults = assembleFaults(events).slice(0, maxBands);
  return assignLanes(faults.map((phases) => buildBand(phases, lastNs)));
}

/**
 * Sorts the time ranges of faults by start time and assigns each the first free label row (lane),
 * or null if all rows are taken.
 */
export function assignLanes(bands: readonly Band[]): FaultBand[] {
  const freeFromS = Array<number>(maxLanes).fill(-Infinity);
  return [...bands]
    .sort((a, b) => a.beginS - b.beginS)
    .map((band) => {
      const free = freeFromS.findIndex((fromS) => fromS <= band.beginS);
      if (free !== -1) freeFromS[free] = band.endS;
      return { ...band, lane: free === -1 ? null : free };
    });
}

export interface LabelSpace {
  readonly widthOf: (text: string) => number;
  /** The band's start and end, and the start of the next band in its lane, in pixels. */
  readonly from: number;
  readonly to: number;
  readonly end: number;
}

/**
 * Places the longest label that fits inside the band, or else after it. Returns `null` if none
 * fits.
 */
export function placeLabel(
  labels: readonly string[],
  { widthOf, from, to, end }: LabelSpace,
): { readonly text: string; readonly x: number } | null {
  const within = labels.find((each) => widthOf(each) <= to - from - 8);
  if (within !== undefined) return { text: within, x: from + 4 };
  const behind = labels.find((each) => widthOf(each) <= end - to - 8);
  return behind === undefined ? null : { text: behind, x: to + 4 };
}

/**
 * Returns how far the label of a fault's band in a chart may extend: to the start of the next band
 * in its lane.
 */
export function labelLimitS(band: FaultBand, bands: readonly FaultBand[]): number {
  const later = bands.filter(({ lane, beginS }) => lane === band.lane && beginS > band.beginS);
  return findMin(later.map(({ beginS }) => beginS));
}

function buildBand({ events, active, heal, end, failed }: FaultPhases, lastNs: number): Band {
  const first = events[0];
  const endNs = (end ?? failed)?.timeNs ?? lastNs;
  const kind = shorten(first?.fault ?? 'fault', 24);
  return {
    kind,
    labels: labelsOf(kind, events, failed !== undefined),
    beginS: (first?.timeNs ?? 0) / 1e9,
    activeS: active === undefined ? null : active.timeNs / 1e9,
    healS: (heal?.timeNs ?? endNs) / 1e9,
    endS: endNs / 1e9,
    failed: failed !== undefined,
  };
}

function labelsOf(kind: string, events: readonly FaultEvent[], failed: boolean): string[] {
  const mark = failed ? ' (failed)' : '';
  const values = events.map((event) => event.value).filter(isObject);
  const textOf = (name: string): string | undefined =>
    values.map((value) => value[name]).find((value) => typeof value === 'string');
  const summary = textOf('summary');
  const variant = textOf('variant');
  return [
    ...(summary === undefined ? [] : [`${kind}: ${shorten(summary, 60)}${mark}`]),
    ...(variant === undefined ? [] : [`${kind} ${shorten(variant, 30)}${mark}`]),
    `${kind}${mark}`,
    kind,
  ];
}
