import { type FaultBand, placeLabel } from '../../charts/fault-bands.ts';
import type { DrawingContext } from './drawing-context.ts';
import type { Scene } from './scene.ts';
import {
  drawArrow,
  drawBar,
  drawNote,
  drawSelection,
  labelArrows,
  labelNotes,
} from './stage-marks.ts';
import { fitText, getLaneCenterY, xAt } from './stage-geometry.ts';

/**
 * Redraws the canvas of a timeline or message diagram: first the faults, ticks and rows, then the
 * bars, arrows and log entries.
 */
export function drawScene(
  context: DrawingContext,
  scene: Scene,
  faults: readonly FaultBand[],
): void {
  const { ctx, view, palette } = context;
  const { left, right, height, size } = view;
  ctx.textBaseline = 'middle';
  ctx.fillStyle = palette.color('--paper');
  ctx.fillRect(0, 0, right, height);
  ctx.save();
  ctx.beginPath();
  ctx.rect(left, 0, right - left, height);
  ctx.clip();
  for (const band of faults) shadeFault(context, band);
  drawTicks(context);
  for (const band of faults) labelFault(context, band);
  ctx.restore();
  drawLanes(context, scene);
  ctx.save();
  ctx.beginPath();
  ctx.rect(left, view.top, right - left, height);
  ctx.clip();
  ctx.font = `${String(size * 0.85)}px ${palette.font}`;
  const isCrowded = scene.items.length > 4000;
  const selected = scene.items.find((item) => item.id === palette.selected);
  for (const item of scene.items) if (item.kind === 'bar') drawBar(context, item, isCrowded);
  for (const item of scene.items) if (item.kind === 'arrow') drawArrow(context, item);
  const arrows = scene.items.filter(({ kind }) => kind === 'arrow');
  if (arrows.length * size * 1.6 <= right - left) labelArrows(context, scene.items);
  for (const item of scene.items) if (item.kind === 'note') drawNote(context, item);
  labelNotes(context, scene.items);
  if (selected !== undefined) drawSelection(context, selected);
  ctx.restore();
}

/** Shades a fault, with lines at its injection and its heal. */
function shadeFault({ ctx, view, palette }: DrawingContext, band: FaultBand): void {
  const { fromS, toS, left, right, top, height } = view;
  if (band.endS < fromS || band.beginS > toS) return;
  const from = Math.max(left, xAt(band.beginS, view));
  const to = Math.min(right, xAt(band.endS, view));
  ctx.globalAlpha = 0.13;
  ctx.fillStyle = palette.color('--unsure');
  ctx.fillRect(from, top, to - from, height);
  ctx.globalAlpha = 1;
  ctx.strokeStyle = palette.color('--unsure');
  ctx.lineWidth = 1;
  ctx.setLineDash([4, 4]);
  for (const timeS of [band.beginS, band.healS]) {
    const x = xAt(timeS, view);
    ctx.beginPath();
    ctx.moveTo(x, top);
    ctx.lineTo(x, height);
    ctx.stroke();
  }
  ctx.setLineDash([]);
}

/** Labels a fault above its shading, in its lane. */
function labelFault({ ctx, view, palette }: DrawingContext, band: FaultBand): void {
  const { fromS, toS, left, right, top, size } = view;
  if (band.endS < fromS || band.beginS > toS) return;
  const from = Math.max(left, xAt(band.beginS, view));
  const to = Math.min(right, xAt(band.endS, view));
  const y = top - (band.lane + 1) * faultLaneHeight(size);
  ctx.globalAlpha = 0.3;
  ctx.fillStyle = palette.color('--unsure');
  ctx.fillRect(from, y, Math.max(2, to - from), size * 1.3);
  ctx.globalAlpha = 1;
  ctx.font = `${String(size * 0.8)}px ${palette.font}`;
  ctx.fillStyle = palette.color('--ink');
  ctx.textAlign = 'left';
  const place = placeLabel(band.labels, {
    widthOf: (text) => ctx.measureText(text).width,
    from,
    to,
    end: Math.min(right, xAt(band.nextS ?? toS, view)),
  });
  if (place !== null) ctx.fillText(place.text, place.x, y + size * 0.7);
}

/** Returns the height of a lane of fault labels. */
export function faultLaneHeight(size: number): number {
  return size * 1.5;
}

/** Draws time ticks at round intervals. */
function drawTicks({ ctx, view, palette }: DrawingContext): void {
  const { fromS, toS, left, right, height, size } = view;
  const roughS = ((toS - fromS) / (right - left)) * size * 8;
  const power = 10 ** Math.floor(Math.log10(roughS));
  const stepS = power * ([1, 2, 5, 10].find((each) => each * power >= roughS) ?? 10);
  const decimals = Math.max(0, Math.min(6, Math.ceil(-Math.log10(stepS) - 1e-9)));
  ctx.font = `${String(size * 0.8)}px ${palette.font}`;
  ctx.textAlign = 'center';
  ctx.lineWidth = 1;
  for (let at = Math.ceil(fromS / stepS); at * stepS <= toS; at++) {
    const x = Math.round(xAt(at * stepS, view)) + 0.5;
    ctx.strokeStyle = palette.color('--line');
    ctx.beginPath();
    ctx.moveTo(x, size * 1.6);
    ctx.lineTo(x, height);
    ctx.stroke();
    ctx.fillStyle = palette.color('--faint');
    const text = `${(at * stepS).toFixed(decimals)} s`;
    const half = ctx.measureText(text).width / 2;
    ctx.fillText(text, Math.min(right - half - 2, Math.max(left + half + 2, x)), size * 0.8);
  }
}

function drawLanes({ ctx, view, palette }: DrawingContext, { lanes }: Scene): void {
  const { left, right, laneHeight, size } = view;
  ctx.font = `${String(size * 0.85)}px ${palette.font}`;
  ctx.textAlign = 'right';
  ctx.lineWidth = 1;
  lanes.forEach(({ label }, lane) => {
    const y = Math.round(getLaneCenterY(lane, view)) + 0.5;
    ctx.strokeStyle = palette.color('--line');
    ctx.beginPath();
    ctx.moveTo(left, y);
    ctx.lineTo(right, y);
    ctx.stroke();
    if (label === '') return;
    if (lane > 0) {
      ctx.beginPath();
      ctx.moveTo(0, y - laneHeight / 2);
      ctx.lineTo(left, y - laneHeight / 2);
      ctx.stroke();
    }
    ctx.fillStyle = palette.color('--faint');
    ctx.fillText(fitText(ctx, label, left - 10), left - 6, y);
  });
}
