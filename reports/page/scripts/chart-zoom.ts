import type { Chart } from 'chart.js';

/** A time chart, and the function that sets the range of all time charts. */
export interface ZoomTarget {
  readonly getChart: () => Chart | null;
  readonly show: (fromS: number, toS: number) => void;
}

/**
 * Zooms or pans the time charts for a button or key command: `in`, `out`, `earlier`, `later` or
 * `whole`.
 */
export function moveCharts(
  move: string,
  { fromS, toS }: { readonly fromS: number; readonly toS: number },
  show: ZoomTarget['show'],
): void {
  const spanS = toS - fromS;
  const moves: Readonly<Record<string, readonly [number, number]>> = {
    in: [0.25, -0.25],
    out: [-0.5, 0.5],
    earlier: [-0.25, -0.25],
    later: [0.25, 0.25],
    whole: [-Infinity, Infinity],
  };
  const [from, to] = moves[move] ?? [0, 0];
  show(fromS + spanS * from, toS + spanS * to);
}

/** Binds the keys: `+` and `-` zoom, arrows pan and `0` resets. */
export function enableChartKeys(plot: HTMLElement, { getChart, show }: ZoomTarget): void {
  const names: Readonly<Record<string, string>> = {
    '+': 'in',
    '=': 'in',
    '-': 'out',
    ArrowLeft: 'earlier',
    ArrowRight: 'later',
    '0': 'whole',
  };
  plot.addEventListener('keydown', (event) => {
    const axis = getChart()?.scales.x;
    const move = names[event.key];
    if (axis === undefined || move === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    moveCharts(move, { fromS: axis.min, toS: axis.max }, show);
  });
}

/**
 * Zooms with the wheel if the chart has focus or Ctrl is held. Otherwise the wheel scrolls the
 * page.
 */
export function enableWheel(plot: HTMLElement, { getChart, show }: ZoomTarget): void {
  plot.addEventListener(
    'wheel',
    (event) => {
      const axis = getChart()?.scales.x;
      const shouldZoom = event.ctrlKey || event.metaKey || document.activeElement === plot;
      if (axis === undefined || !shouldZoom) return;
      event.preventDefault();
      const x = event.clientX - plot.getBoundingClientRect().left;
      const atS = Math.min(axis.max, Math.max(axis.min, axis.getValueForPixel(x) ?? axis.min));
      const factor = Math.exp(Math.max(-1, Math.min(1, event.deltaY / 300)));
      show(atS - (atS - axis.min) * factor, atS + (axis.max - atS) * factor);
    },
    { passive: false },
  );
}

/** Zooms to a dragged range. A double click resets the zoom. */
export function enableDragging(plot: HTMLElement, { getChart, show }: ZoomTarget): void {
  const canvas = plot.querySelector('canvas');
  if (canvas === null) return;
  const minimumPx = 6;
  let startPx: number | null = null;
  const range = document.createElement('div');
  range.classList.add('range');
  const within = (event: PointerEvent): number =>
    event.clientX - canvas.getBoundingClientRect().left;
  const finish = (): void => {
    range.remove();
    startPx = null;
  };
  canvas.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    startPx = within(event);
    range.style.width = '0';
    plot.append(range);
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    if (startPx === null) return;
    const nowPx = within(event);
    const offset = canvas.getBoundingClientRect().left - plot.getBoundingClientRect().left;
    range.style.left = `${String(Math.min(startPx, nowPx) + offset)}px`;
    range.style.width = `${String(Math.abs(nowPx - startPx))}px`;
  });
  canvas.addEventListener('pointerup', (event) => {
    const axis = getChart()?.scales.x;
    const endPx = within(event);
    if (startPx !== null && axis !== undefined && Math.abs(endPx - startPx) >= minimumPx) {
      const from = axis.getValueForPixel(Math.min(startPx, endPx)) ?? 0;
      show(from, axis.getValueForPixel(Math.max(startPx, endPx)) ?? from);
    }
    finish();
  });
  canvas.addEventListener('pointercancel', finish);
  canvas.addEventListener('dblclick', () => show(-Infinity, Infinity));
}
