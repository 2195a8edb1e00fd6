import type { Item, View } from './scene.ts';
import { getBarBox, getArrowEnds } from './stage-geometry.ts';
import type { StageActions, StageState } from './stage-state.ts';

/** In pixels. A finger moves a little while it taps, and is less precise than a mouse. */
const maxTapDistance = 8;
const reach = { mouse: 7, touch: 20 };

/**
 * Binds the pointer controls of a timeline or message diagram: dragging pans, and the wheel zooms
 * if the diagram has focus or Ctrl is held.
 */
export function enableStagePointer(state: StageState, actions: StageActions): void {
  const { canvas, scroller } = state;
  let dragged: { readonly x: number; readonly fromS: number; readonly toS: number } | null = null;
  const timeAt = (event: MouseEvent): number => {
    const { view, fromS, toS } = state;
    if (view === null) return fromS;
    const x = event.clientX - canvas.getBoundingClientRect().left;
    return fromS + ((x - view.left) / (view.right - view.left)) * (toS - fromS);
  };
  canvas.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    dragged = { x: event.clientX, fromS: state.fromS, toS: state.toS };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    const { view } = state;
    if (view === null) return;
    if (dragged === null) {
      actions.select(itemUnder(state, view, event));
      return;
    }
    const shiftS =
      ((dragged.x - event.clientX) / (view.right - view.left)) * (dragged.toS - dragged.fromS);
    actions.show(dragged.fromS + shiftS, dragged.toS + shiftS);
  });
  const finish = (): void => void (dragged = null);
  // A finger does not hover, so a press that has not moved selects.
  canvas.addEventListener('pointerup', (event) => {
    const isTap = dragged !== null && Math.abs(event.clientX - dragged.x) <= maxTapDistance;
    if (isTap && state.view !== null) actions.select(itemUnder(state, state.view, event));
    finish();
  });
  canvas.addEventListener('pointercancel', finish);
  canvas.addEventListener('dblclick', (event) => actions.zoom(0.4, timeAt(event)));
  canvas.addEventListener(
    'wheel',
    (event) => {
      const shouldZoom = event.ctrlKey || event.metaKey || document.activeElement === scroller;
      if (!shouldZoom) return;
      event.preventDefault();
      const spanS = state.toS - state.fromS;
      if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
        const shiftS = ((event.deltaX + event.deltaY) / 800) * spanS;
        actions.show(state.fromS + shiftS, state.toS + shiftS);
      } else actions.zoom(Math.exp(Math.max(-1, Math.min(1, event.deltaY / 300))), timeAt(event));
    },
    { passive: false },
  );
}

function itemUnder(state: StageState, view: View, event: PointerEvent): Item | undefined {
  const { left, top } = state.canvas.getBoundingClientRect();
  const x = event.clientX - left;
  const y = event.clientY - top;
  let best: Item | undefined;
  let minDistance = event.pointerType === 'touch' ? reach.touch : reach.mouse;
  for (const item of state.scene.items) {
    const distance = distanceTo(item, view, [x, y]);
    // On a tie, prefer the item drawn later, which is on top.
    if (distance <= minDistance) {
      best = item;
      minDistance = distance;
    }
  }
  return best;
}

function distanceTo(item: Item, view: View, [x, y]: readonly [number, number]): number {
  if (item.kind === 'bar') {
    const box = getBarBox(item, view);
    const dx = Math.max(box.x - x, 0, x - box.x - box.width);
    const dy = Math.max(box.y - y, 0, y - box.y - box.height);
    return Math.hypot(dx, dy);
  }
  const { from, to } = getArrowEnds(item, view);
  if (item.kind === 'note') return Math.max(0, Math.hypot(x - from.x, y - from.y) - 8);
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const along = ((x - from.x) * (to.x - from.x) + (y - from.y) * (to.y - from.y)) / length ** 2;
  const fraction = Math.min(1, Math.max(0, along));
  return Math.hypot(
    x - from.x - fraction * (to.x - from.x),
    y - from.y - fraction * (to.y - from.y),
  );
}
