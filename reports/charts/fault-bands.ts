import { findMax, findMin } from '../../core/collections/arrays.ts';
import type { FaultEvent } from '../../core/history/event.ts';
import { type FaultSpan, decodeFaults, readFaultField } from '../../core/faults/fault-spans.ts';
import { shorten } from '../../core/visible-text.ts';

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
  /** The name of its lane. Default: the kind. */
  readonly laneName?: string;
  readonly lane: number;
  /** Where the next band of the lane begins, if there is one. */
  readonly nextS: number | undefined;
}

/** A band that has no lane yet. */
export type Band = Omit<FaultBand, 'lane' | 'nextS'>;

/** Creates a band that is in effect from its beginning to its end. */
export function createBand(
  kind: string,
  labels: readonly string[],
  beginS: number,
  endS: number,
): Band {
  return { kind, labels, beginS, activeS: beginS, healS: endS, endS, failed: false };
}

/** The kinds of band whose time is in no figure. */
export const uncountedKinds: readonly string[] = ['warm-up', 'clients held', 'final reads'];
/** The kinds of band that are not faults. */
export const nonFaultKinds: readonly string[] = [
  ...uncountedKinds,
  'period',
  'longest gap',
  'idle',
];

/** Further kinds share the last lane. */
const maxLanes = 20;
/** About the width of a chart in pixels. */
const maxBandsPerKind = 1000;

/**
 * Builds the time ranges that show faults in charts, sorted by start time. A fault without an end
 * lasts until `lastNs`.
 */
export function buildFaultBands(events: readonly FaultEvent[], lastNs: number): FaultBand[] {
  return assignLanes(decodeFaults(events).map((span) => buildBand(span, lastNs)));
}

/** Sorts bands by start time, and gives each kind a lane, in the order of their first mention. */
export function assignLanes(bands: readonly Band[]): FaultBand[] {
  const lanes = [...Map.groupBy(bands, ({ laneName, kind }) => laneName ?? kind).values()];
  if (lanes.length > maxLanes) {
    const others = lanes.splice(maxLanes - 1).flat();
    lanes.push(others.map((band) => ({ ...band, laneName: 'others' })));
  }
  const byStart = (a: Band, b: Band): number => a.beginS - b.beginS;
  return lanes
    .flatMap((own, lane) =>
      own.sort(byStart).map((band, at) => ({ ...band, lane, nextS: own[at + 1]?.beginS })),
    )
    .sort(byStart);
}

/** Lists the names of the lanes, beginning next to the plot. */
export function listLaneNames(bands: readonly FaultBand[]): string[] {
  const names: string[] = [];
  for (const { lane, laneName, kind } of bands) names[lane] = laneName ?? kind;
  return names;
}

/** If a kind has more bands than a chart has pixels, joins those that begin in the same pixel. */
export function mergeCrowdedBands(bands: readonly Band[], endS: number): Band[] {
  return [...Map.groupBy(bands, ({ kind }) => kind)].flatMap(([kind, own]) => {
    if (own.length <= maxBandsPerKind) return own;
    const pixels = Map.groupBy(own, ({ beginS }) => Math.floor((maxBandsPerKind * beginS) / endS));
    return [...pixels.values()].flatMap((group) => {
      if (group.length === 1) return group;
      const fromS = findMin(group.map(({ beginS }) => beginS));
      const toS = findMax(group.map((band) => band.endS));
      return createBand(kind, [`${kind}: ${group.length} times`, kind], fromS, toS);
    });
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
  const within = labels.find((each) => widthOf(each) <= Math.min(to, end) - from - 8);
  if (within !== undefined) return { text: within, x: from + 4 };
  const behind = labels.find((each) => widthOf(each) <= end - to - 8);
  return behind === undefined ? null : { text: behind, x: to + 4 };
}

function buildBand(span: FaultSpan, lastNs: number): Band {
  const { name, begin, active, heal, end } = span;
  const endNs = end?.timeNs ?? lastNs;
  const kind = shorten(name, 24);
  const failed = end?.phase === 'failed';
  return {
    kind,
    labels: labelsOf(kind, span, failed),
    beginS: begin.timeNs / 1e9,
    activeS: active === undefined ? null : active.timeNs / 1e9,
    healS: (heal?.timeNs ?? endNs) / 1e9,
    endS: endNs / 1e9,
    failed,
  };
}

function labelsOf(kind: string, span: FaultSpan, failed: boolean): string[] {
  const { variant, begin, active, end } = span;
  const mark = failed ? ' (failed)' : '';
  const summary = [begin, active, end]
    .map((event) => event && readFaultField(event, 'summary'))
    .find((text) => typeof text === 'string');
  return [
    ...(summary === undefined ? [] : [`${kind}: ${shorten(summary, 60)}${mark}`]),
    ...(variant === undefined ? [] : [`${kind}: ${shorten(variant, 30)}${mark}`]),
    `${kind}${mark}`,
    kind,
  ];
}
