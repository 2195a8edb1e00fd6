import { formatStartTime } from '../../../../reports/format.ts';
import { type Markup, markup } from '../../../../reports/markup/markup.ts';
import { shorten } from '../../../../core/visible-text.ts';
import { formatMetricValue } from '../bench-metrics.ts';
import type { Entry } from '../entry.ts';
import { formatEntryUrl } from '../paths.ts';
import { chooseColor } from '../../../../reports/verdict-marks.ts';

export interface TrendPoint {
  readonly entry: Entry;
  readonly value: number;
}

const width = 1000;
const height = 340;
/** On a phone the picture shrinks, and its text is drawn larger. */
const edge = { left: 140, right: 20, top: 24, bottom: 56 } as const;

/**
 * Draws a metric across runs. Points are evenly spaced in time order, so that long gaps do not
 * squeeze one day's runs together. Each point links to its run, and its shape shows the verdict.
 */
export function drawTrendChart(points: readonly TrendPoint[], metric: string): Markup {
  const top = niceTop(Math.max(...points.map(({ value }) => value)));
  const x = (at: number): number =>
    edge.left + ((width - edge.left - edge.right) * (at + 0.5)) / Math.max(1, points.length);
  const y = (value: number): number =>
    height - edge.bottom - ((height - edge.top - edge.bottom) * value) / top;
  const line = points
    .map(({ value }, at) => `${x(at).toFixed(1)},${y(value).toFixed(1)}`)
    .join(' ');
  const grid = [0, 0.25, 0.5, 0.75, 1].map((fraction) => {
    const level = y(fraction * top);
    return markup`<line class="grid" x1="${edge.left}" x2="${width - edge.right}" y1="${level.toFixed(1)}" y2="${level.toFixed(1)}"/>
<text x="${edge.left - 8}" y="${(level + 4).toFixed(1)}" text-anchor="end">${formatMetricValue(metric, fraction * top)}</text>`;
  });
  const key = (['valid', 'invalid', null] as const).map(
    (
      valid,
    ) => markup`<li><svg class="trend-key" width="16" height="16" viewBox="-8 -8 16 16" aria-hidden="true">
${shape(valid, 0, 0)}</svg>${valid ?? 'unknown, not finished, or a limit missed'}</li>`,
  );
  return markup`<svg class="trend" viewBox="0 0 ${width} ${height}" role="group" aria-label="${shorten(metric, 80)} of ${points.length} runs, the oldest first">
${grid}
<polyline class="line" points="${line}"/>
${points.map((point, at) => drawPoint(point, metric, x(at), y(point.value)))}
${dates(points, x)}
</svg>
<ul class="key">${key}</ul>`;
}

function drawPoint({ entry, value }: TrendPoint, metric: string, x: number, y: number): Markup {
  const label = `${formatStartTime(entry.startedAt)}, ${entry.valid ?? entry.state}: ${formatMetricValue(metric, value)}`;
  return markup`<a href="${formatEntryUrl(entry)}" aria-label="${label}"><title>${label}</title>${shape(entry.valid && chooseColor({ ...entry, valid: entry.valid }), x, y)}</a>
`;
}

/** Valid runs are dots, invalid ones crosses, all others triangles. */
function shape(valid: Entry['valid'], x: number, y: number): Markup {
  const at = (dx: number, dy: number): string => `${(x + dx).toFixed(1)} ${(y + dy).toFixed(1)}`;
  if (valid === 'valid')
    return markup`<circle class="point" cx="${x.toFixed(1)}" cy="${y.toFixed(1)}" r="5"/>`;
  if (valid === 'invalid') {
    const cross = 'l3 -3 3 3 3 -3 3 3 -3 3 3 3 -3 3 -3 -3 -3 3 -3 -3 3 -3z';
    return markup`<path class="point invalid" d="M${at(-6, -3)} ${cross}"/>`;
  }
  return markup`<path class="point unknown" d="M${at(0, -6)} L${at(6, 5)} L${at(-6, 5)} Z"/>`;
}

function dates(points: readonly TrendPoint[], x: (at: number) => number): readonly Markup[] {
  const days = new Set(points.map(({ entry }) => entry.startedAt.slice(0, 10)));
  const isOneDay = days.size === 1 && points.length > 1;
  const shown = [...new Set([0, Math.floor((points.length - 1) / 2), points.length - 1])];
  return shown.map((at) => {
    const started = points[at]?.entry.startedAt ?? '';
    const text = isOneDay ? started.slice(11, 16) : started.slice(0, 10);
    const anchor = at === 0 ? 'start' : at === points.length - 1 ? 'end' : 'middle';
    return markup`<text x="${x(at).toFixed(1)}" y="${height - 14}" text-anchor="${points.length === 1 ? 'middle' : anchor}">${text}</text>`;
  });
}

/** Rounds the largest value up to a round axis limit. */
function niceTop(largest: number): number {
  if (!(largest > 0)) return 1;
  const power = 10 ** Math.floor(Math.log10(largest));
  const step = [1, 1.5, 2, 3, 4, 5, 6, 8, 10].find((each) => each * power >= largest) ?? 10;
  return step * power;
}
