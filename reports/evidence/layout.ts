import { shorten } from '../../core/visible-text.ts';

/** Something that a lane chart shows: an operation, a fault, a period of leadership or a node's step. */
export interface LaneItem {
  readonly lane: string;
  readonly fromNs: number;
  /** Null if it never ended. Equal to `fromNs` for an instant. */
  readonly toNs: number | null;
  readonly style: 'operation' | 'culprit' | 'fault' | 'leader' | 'step';
  /** Its number in the list of steps, if it has one. */
  readonly number: number | null;
  readonly label: string;
  readonly caption: string;
  /** The text for hover, focus and screen readers. */
  readonly description: string;
}

/** The layout of a lane chart, in pixels. */
export interface LaneChartLayout {
  readonly width: number;
  readonly height: number;
  readonly lanes: readonly {
    readonly y: number;
    readonly height: number;
    readonly label: string;
  }[];
  readonly bars: readonly Bar[];
  /** The positions of the grid lines. */
  readonly ticks: readonly { readonly x: number; readonly timeNs: number }[];
}

export interface Bar {
  readonly item: LaneItem;
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

export const barHeight = 38;
/** Width of the lanes' labels. */
export const labelSpace = 92;
/** Labels have the first of these lengths with which the picture still fits a laptop's screen. */
const labelLengths = [64, 48, 36, 28];
const minLabelLength = 22;
const maxFittingWidth = 1150;
const rowHeight = 44;
const topSpace = 26;
const characterWidth = 7.3;

/** Lays out items in lanes, in the order in which the lanes first occur. Overlapping items get separate rows. */
export function layOut(items: readonly LaneItem[]): LaneChartLayout {
  const layOutWith = (length: number): LaneChartLayout =>
    layOutLanes(
      items.map((item) => ({
        ...item,
        label: shorten(item.label, length),
        caption: shorten(item.caption, length),
      })),
    );
  for (const length of labelLengths) {
    const layout = layOutWith(length);
    if (layout.width <= maxFittingWidth) return layout;
  }
  return layOutWith(minLabelLength);
}

function layOutLanes(items: readonly LaneItem[]): LaneChartLayout {
  const { xOf, end } = layOutColumns(items);
  const lanes: LaneChartLayout['lanes'][number][] = [];
  const bars: Bar[] = [];
  let y = topSpace;
  for (const [label, own] of Map.groupBy(items, ({ lane }) => lane)) {
    const rowEnds: number[] = [];
    for (const item of own.toSorted((one, other) => one.fromNs - other.fromNs)) {
      const x = xOf.get(item.fromNs) ?? 0;
      const until = item.toNs === null ? end : (xOf.get(item.toNs) ?? x);
      const width = until > x ? until - x : measure(item);
      const free = rowEnds.findIndex((rowEnd) => rowEnd <= x);
      const row = free < 0 ? rowEnds.length : free;
      rowEnds[row] = x + width;
      bars.push({ item, x, y: y + row * rowHeight + 3, width });
    }
    lanes.push({ y, height: rowEnds.length * rowHeight, label });
    y += rowEnds.length * rowHeight;
  }
  const ticks: LaneChartLayout['ticks'][number][] = [];
  for (const [timeNs, x] of xOf)
    if (x - (ticks.at(-1)?.x ?? -Infinity) >= 92) ticks.push({ x, timeNs });
  const width = Math.max(end, ...bars.map((bar) => bar.x + bar.width)) + 28;
  return { width, height: y + 4, lanes, bars, ticks };
}

/**
 * Assigns an x position to every start and end. The order is exact. Distances grow with the square
 * root of the time, so that a timeout does not squeeze everything else, and are widened until each
 * label fits its bar.
 */
function layOutColumns(items: readonly LaneItem[]): { xOf: Map<number, number>; end: number } {
  const times = [...new Set(items.flatMap(({ fromNs, toNs }) => [fromNs, toNs ?? fromNs]))].sort(
    (one, other) => one - other,
  );
  const longestNs = Math.max(1, ...times.map((each, at) => each - (times[at - 1] ?? each)));
  const ending = Map.groupBy(items, ({ toNs }) => toNs);
  const xOf = new Map<number, number>();
  const fit = (x: number, toNs: number | null): number =>
    Math.max(
      x,
      ...(ending.get(toNs) ?? []).map(
        (item) => (xOf.get(item.fromNs) ?? -Infinity) + measure(item),
      ),
    );
  let x = labelSpace;
  for (const [at, timeNs] of times.entries()) {
    const gapNs = timeNs - (times[at - 1] ?? timeNs);
    x = fit(x + 10 + Math.round(44 * Math.sqrt(gapNs / longestNs)), timeNs);
    xOf.set(timeNs, x);
    // The label of a fault must not reach into what follows, which would look concurrent.
    const faults = ending
      .get(timeNs)
      ?.filter(({ style, fromNs }) => style === 'fault' && fromNs === timeNs);
    x += Math.max(0, ...(faults ?? []).map(measure));
  }
  return { xOf, end: fit(x + 24, null) };
}

/** The width that an item's text needs. */
function measure({ label, caption }: LaneItem): number {
  const [first = 0, second = 0] = [label, caption].map(countColumns);
  return Math.ceil(Math.max(first, second * 0.87) * characterWidth) + 38;
}

/** Characters outside Latin, Greek and Cyrillic are taken to be twice as wide. */
function countColumns(text: string): number {
  let columns = 0;
  for (const character of text) columns += (character.codePointAt(0) ?? 0) < 0x0530 ? 1 : 2;
  return columns;
}
