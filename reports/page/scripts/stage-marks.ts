import type { DrawingContext } from './drawing-context.ts';
import type { Item, ItemStyle } from './scene.ts';
import {
  type Box,
  getBarBox,
  getArrowEnds,
  fitText,
  placeArrowLabels,
  placeNoteLabels,
} from './stage-geometry.ts';

function tintsOf(look: ItemStyle): { readonly line: string; readonly wash: string } {
  if (look === 'bad' || look === 'lost') return { line: '--bad', wash: '--bad-wash' };
  if (look === 'fail') return { line: '--unsure', wash: '--paper' };
  if (look === 'info' || look === 'held') return { line: '--loose', wash: '--loose-wash' };
  return { line: '--placed', wash: '--placed-wash' };
}

/**
 * Draws an operation. Outcomes also differ by pattern: failed is hatched, and indeterminate is
 * dashed with a question mark.
 */
export function drawBar(
  { ctx, view, palette }: DrawingContext,
  item: Item,
  isCrowded: boolean,
): void {
  const { x, y, width, height } = getBarBox(item, view);
  const { line, wash } = tintsOf(item.look);
  const isNarrow = width < 5;
  ctx.fillStyle = palette.color(isNarrow ? line : wash);
  ctx.fillRect(x, y, width, height);
  if (item.look === 'bad' && width < 22) {
    ctx.fillStyle = palette.color('--bad');
    ctx.textAlign = 'center';
    ctx.fillText('✗', x + width / 2, y + height / 2);
  }
  if (isNarrow || isCrowded) return;
  ctx.strokeStyle = palette.color(line);
  ctx.lineWidth = item.look === 'bad' ? 2.5 : 1.2;
  if (item.look === 'fail' || item.look === 'bad') hatch(ctx, { x, y, width, height });
  if (item.look === 'info') ctx.setLineDash([5, 3]);
  ctx.strokeRect(x, y, width, height);
  ctx.setLineDash([]);
  const signs: Partial<Record<ItemStyle, string>> = { info: ' ?', fail: ' –', mismatch: ' ≠' };
  const sign = signs[item.look] ?? '';
  const mark = item.look === 'bad' ? '✗ ' : '';
  if (width < 22) return;
  ctx.textAlign = 'left';
  ctx.fillStyle = palette.color('--ink');
  ctx.fillText(
    fitText(ctx, `${mark}${item.text}${sign}`, width - 8),
    Math.max(x, view.left) + 5,
    y + height / 2 + 0.5,
  );
}

function hatch(ctx: CanvasRenderingContext2D, { x, y, width, height }: Box): void {
  ctx.save();
  ctx.beginPath();
  ctx.rect(x, y, width, height);
  ctx.clip();
  ctx.globalAlpha = 0.35;
  ctx.beginPath();
  for (let at = x - height; at < x + width; at += 7) {
    ctx.moveTo(at, y + height);
    ctx.lineTo(at + height, y);
  }
  ctx.stroke();
  ctx.restore();
}

/** Draws a message from sender to receiver. A lost message ends in a cross partway. */
export function drawArrow({ ctx, view, palette }: DrawingContext, item: Item): void {
  const { from, to } = getArrowEnds(item, view);
  const color = palette.color(tintsOf(item.look).line);
  ctx.strokeStyle = color;
  ctx.fillStyle = color;
  ctx.lineWidth = 1.3;
  if (item.look === 'held') ctx.setLineDash([5, 3]);
  ctx.beginPath();
  ctx.moveTo(from.x, from.y);
  ctx.lineTo(to.x, to.y);
  ctx.stroke();
  ctx.setLineDash([]);
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const ux = (to.x - from.x) / length;
  const uy = (to.y - from.y) / length;
  ctx.beginPath();
  if (item.look === 'lost') {
    for (const [a, b] of [
      [-4, -4],
      [-4, 4],
    ] as const) {
      ctx.moveTo(to.x + a, to.y + b);
      ctx.lineTo(to.x - a, to.y - b);
    }
    ctx.lineWidth = 2;
    ctx.stroke();
    return;
  }
  ctx.moveTo(to.x, to.y);
  ctx.lineTo(to.x - 8 * ux + 3.5 * uy, to.y - 8 * uy - 3.5 * ux);
  ctx.lineTo(to.x - 8 * ux - 3.5 * uy, to.y - 8 * uy + 3.5 * ux);
  ctx.closePath();
  ctx.fill();
}

/** Labels each arrow with its message kind, if there is space. */
export function labelArrows({ ctx, view, palette }: DrawingContext, items: readonly Item[]): void {
  ctx.textAlign = 'center';
  const widthOf = (text: string): number => ctx.measureText(text).width;
  const arrows = items.filter(({ kind }) => kind === 'arrow');
  const taken = placeNoteLabels(listHarmful(items), view, widthOf).map(({ box }) => box);
  for (const { item, box } of placeArrowLabels(arrows, view, widthOf, taken)) {
    const { x, y, width, height } = box;
    ctx.fillStyle = palette.color('--paper');
    ctx.fillRect(x, y, width, height);
    ctx.fillStyle = palette.color(item.look === 'lost' ? '--bad' : '--faint');
    ctx.fillText(item.text, x + width / 2, y + height / 2);
  }
}

/** Draws an event of a node as a diamond on its line, or a file call as a bar below it. */
export function drawNote({ ctx, view, palette }: DrawingContext, item: Item): void {
  const { x, y } = getArrowEnds(item, view).from;
  ctx.fillStyle = palette.color(item.look === 'note' ? '--unsure' : tintsOf(item.look).line);
  if (item.look === 'ok') {
    ctx.fillRect(x - 2, y + 3, 4, 7);
    return;
  }
  ctx.strokeStyle = palette.color('--paper');
  ctx.lineWidth = 1.5;
  ctx.beginPath();
  ctx.moveTo(x, y - 6);
  ctx.lineTo(x + 6, y);
  ctx.lineTo(x, y + 6);
  ctx.lineTo(x - 6, y);
  ctx.closePath();
  ctx.fill();
  ctx.stroke();
}

function listHarmful(items: readonly Item[]): Item[] {
  return items.filter(({ kind, look }) => kind === 'note' && look === 'bad');
}

/** Labels the harmful events. */
export function labelNotes({ ctx, view, palette }: DrawingContext, items: readonly Item[]): void {
  ctx.textAlign = 'left';
  ctx.fillStyle = palette.color('--bad');
  const widthOf = (text: string): number => ctx.measureText(text).width;
  for (const { text, box } of placeNoteLabels(listHarmful(items), view, widthOf))
    ctx.fillText(text, box.x, box.y + box.height / 2);
}

/** Highlights the selected bar or arrow. */
export function drawSelection({ ctx, view, palette }: DrawingContext, item: Item): void {
  ctx.strokeStyle = palette.color('--ink');
  ctx.lineWidth = 3;
  if (item.kind === 'bar') {
    const { x, y, width, height } = getBarBox(item, view);
    ctx.strokeRect(x - 2, y - 2, width + 4, height + 4);
    return;
  }
  const { from, to } = getArrowEnds(item, view);
  ctx.beginPath();
  if (item.kind === 'note') ctx.arc(from.x, from.y, 9, 0, 7);
  else {
    ctx.moveTo(from.x, from.y);
    ctx.lineTo(to.x, to.y);
  }
  ctx.stroke();
}
