import { formatInstant } from '../../core/time/format-instant.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../../core/visible-text.ts';
import { type Bar, type LaneItem, barHeight, labelSpace, layOut } from './layout.ts';

/**
 * Draws items as an SVG lane chart that scrolls sideways, above a box for the details of one of them.
 * Unless `isTimed`, the times are event indexes.
 */
export function drawLaneChart(items: readonly LaneItem[], isTimed: boolean): Markup {
  const { width, height, lanes, bars, ticks } = layOut(items);
  const grid = ticks.map(
    ({ x, timeNs }) =>
      markup`<line class="tick" x1="${x}" y1="20" x2="${x}" y2="${height}"/><text class="when" x="${x}" y="14">${isTimed ? formatInstant(timeNs) : `event ${timeNs}`}</text>`,
  );
  const borders = lanes.map(
    ({ y }) => markup`<line class="row" x1="0" y1="${y}" x2="${width}" y2="${y}"/>`,
  );
  // The names have an opaque background, because they stay fixed while the lane chart scrolls.
  const names = lanes.map(
    (lane) =>
      markup`<rect class="ground" x="0" y="${lane.y + 1}" width="${labelSpace - 4}" height="${lane.height - 1}"/>
<text class="who" x="6" y="${lane.y + lane.height / 2 + 4}">${shorten(lane.label, 12)}</text>`,
  );
  return markup`<div class="stage" tabindex="0" role="region" aria-label="Timeline, scrolls sideways">
<svg class="timeline" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="group" aria-label="A lane for each client and node">
${grid}${borders}
${bars.map(drawBar)}<g class="names">${names}</g></svg></div>
<div class="details" aria-live="polite" hidden></div>`;
}

/** Draws an item. It is focusable, so that its description is available without a mouse. */
function drawBar({ item, x, y, width }: Bar): Markup {
  const { style, number, label, caption, description, toNs } = item;
  const middle = y + barHeight / 2;
  const tooth = barHeight / 6;
  const teeth = [1, 2, 3, 4, 5, 6].map((at) => `l${at % 2 === 1 ? 6 : -6},${tooth}`).join('');
  // The right edge is ragged if the item never ended.
  const outline = `M${x},${y}h${width}${toNs === null ? teeth : `v${barHeight}`}h${-width}z`;
  const badge =
    number !== null &&
    markup`<circle class="badge" cx="${x + 14}" cy="${middle}" r="10"/><text class="number" x="${x + 14}" y="${middle + 4}">${number}</text>`;
  const order = number !== null && markup` tabindex="0" data-order="${number}"`;
  return markup`<g class="item ${style}" role="img" aria-label="${clip(description, 1000)}"${order}>
<path class="bar" d="${outline}"/>${badge}
<text class="what" x="${x + 28}" y="${y + 16}">${label}</text>
<text class="state" x="${x + 28}" y="${y + 31}">${caption}</text></g>
`;
}
