import type { Item, View } from './scene.ts';

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Converts a time in seconds to an x coordinate. */
export function xAt(timeS: number, { fromS, toS, left, right }: View): number {
  return left + ((timeS - fromS) / (toS - fromS)) * (right - left);
}

/** Returns the y coordinate of a lane's center. */
export function getLaneCenterY(lane: number, { top, laneHeight }: View): number {
  return top + (lane + 0.5) * laneHeight;
}

/** Returns the rectangle of a bar. An incomplete operation extends to the edge. */
export function getBarBox(item: Item, view: View): Box {
  const x = Math.max(view.left - 4, xAt(item.fromS, view));
  const end = Math.min(
    view.right + 4,
    item.toS === Infinity ? view.right + 4 : xAt(item.toS, view),
  );
  const height = view.laneHeight * 0.74;
  return {
    x,
    y: getLaneCenterY(item.lane, view) - height / 2,
    width: Math.max(1.5, end - x),
    height,
  };
}

/** Returns the endpoints of an arrow. A lost message ends partway. */
export function getArrowEnds(item: Item, view: View): { readonly from: Point; readonly to: Point } {
  const from = { x: xAt(item.fromS, view), y: getLaneCenterY(item.lane, view) };
  if (item.toS !== Infinity)
    return { from, to: { x: xAt(item.toS, view), y: getLaneCenterY(item.toLane, view) } };
  const y = from.y + (getLaneCenterY(item.toLane, view) - from.y) * 0.45;
  return { from, to: { x: from.x + Math.abs(y - from.y) * 0.5, y } };
}

/** Candidate label positions as fractions of the arrow's length, best first. */
const labelPositions = [0.3, 0.5, 0.7, 0.15, 0.85];

/** Places a label on each arrow without overlaps. Arrows with no free position are omitted. `taken` are the boxes of other labels. */
export function placeArrowLabels(
  arrows: readonly Item[],
  view: View,
  widthOf: (text: string) => number,
  taken: readonly Box[] = [],
): { readonly item: Item; readonly box: Box }[] {
  const placed: { readonly item: Item; readonly box: Box }[] = [];
  const isFree = (box: Box): boolean => {
    // Labels that touch read as one.
    const spaced = { x: box.x - 6, y: box.y - 2, width: box.width + 12, height: box.height + 4 };
    const others = [...taken, ...placed.map((other) => other.box)];
    const isVisible = box.x >= view.left && box.x + box.width <= view.right;
    return isVisible && !others.some((other) => overlap(spaced, other));
  };
  for (const item of arrows) {
    const { from, to } = getArrowEnds(item, view);
    const width = widthOf(item.text) + 4;
    const box = labelPositions
      .map((fraction) => ({
        x: from.x + (to.x - from.x) * fraction - width / 2,
        y: from.y + (to.y - from.y) * fraction - view.size / 2,
        width,
        height: view.size,
      }))
      .find(isFree);
    if (box !== undefined) placed.push({ item, box });
  }
  return placed;
}

interface NoteLabel {
  readonly notes: readonly Item[];
  readonly text: string;
  readonly box: Box;
}

/** Places a label above each note. Notes whose labels would overlap share one. */
export function placeNoteLabels(
  notes: readonly Item[],
  view: View,
  widthOf: (text: string) => number,
): NoteLabel[] {
  const createLabel = (group: readonly Item[]): NoteLabel => {
    const text = `✗ ${[...new Set(group.map((note) => note.text))].join(', ')}`;
    const width = widthOf(text) + 4;
    const { x, y } = getArrowEnds(group[0] as Item, view).from;
    const left = Math.max(view.left, Math.min(x - width / 2, view.right - width));
    return { notes: group, text, box: { x: left, y: y - 8 - view.size, width, height: view.size } };
  };
  const placed: NoteLabel[] = [];
  const place = (label: NoteLabel): void => {
    const at = placed.findLastIndex(({ box }) => overlap(box, label.box));
    if (at < 0) placed.push(label);
    else place(createLabel([...placed.splice(at, 1), label].flatMap((each) => each.notes)));
  };
  for (const note of notes) place(createLabel([note]));
  return placed;
}

/** Returns whether two rectangles intersect. */
export function overlap(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}

/** Truncates text to fit a width. */
export function fitText(ctx: CanvasRenderingContext2D, text: string, width: number): string {
  if (ctx.measureText(text).width <= width) return text;
  let length = text.length - 1;
  while (length > 0 && ctx.measureText(`${text.slice(0, length)}…`).width > width) length--;
  return length > 0 ? `${text.slice(0, length)}…` : '';
}
