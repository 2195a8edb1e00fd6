import type { Item } from './scene.ts';
import { getLaneCenterY } from './stage-geometry.ts';
import type { StageActions, StageState } from './stage-state.ts';

/**
 * Binds the keyboard controls of a timeline or message diagram: arrow keys select items, `+`, `-`
 * and `0` zoom, and Page Up and Page Down pan.
 */
export function enableStageKeys(state: StageState, actions: StageActions): void {
  const moves: Readonly<Record<string, string>> = {
    '+': 'in',
    '=': 'in',
    '-': 'out',
    '0': 'whole',
    PageUp: 'earlier',
    PageDown: 'later',
  };
  state.scroller.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const move = moves[event.key];
    if (move !== undefined) actions.move(move);
    else if (event.key === 'ArrowLeft') stepAlong(state, actions, -1);
    else if (event.key === 'ArrowRight') stepAlong(state, actions, 1);
    else if (event.key === 'ArrowUp') stepAcross(state, actions, -1);
    else if (event.key === 'ArrowDown') stepAcross(state, actions, 1);
    else return;
    event.preventDefault();
  });
}

/** Selects the next item in the lane, panning if it is outside the view. */
function stepAlong(state: StageState, actions: StageActions, step: 1 | -1): void {
  const current = state.scene.items.find(({ id }) => id === state.selected);
  if (current === undefined) {
    const middleS = (state.fromS + state.toS) / 2;
    reveal(state, actions, nearest(state.scene.items, middleS));
    return;
  }
  const beyond = (items: readonly Item[]): Item | undefined => {
    const lane = items.filter(({ lane }) => lane === current.lane);
    const at = lane.findIndex(({ id }) => id === current.id);
    return at === -1 ? undefined : lane[at + step];
  };
  const found = beyond(state.scene.items);
  if (found !== undefined) {
    reveal(state, actions, found);
    return;
  }
  const spanS = (state.toS - state.fromS) * 0.6 * step;
  const { startS, endS } = state.source;
  if (step > 0 ? state.toS >= endS : state.fromS <= startS) return;
  actions.show(state.fromS + spanS, state.toS + spanS);
  state.scene = state.source.scene(state.fromS, state.toS);
  const later = state.scene.items.filter(({ fromS }) =>
    step > 0 ? fromS > current.fromS : fromS < current.fromS,
  );
  reveal(state, actions, step > 0 ? later[0] : later.at(-1));
}

/** Selects the item nearest in time in the next non-empty lane. */
function stepAcross(state: StageState, actions: StageActions, step: 1 | -1): void {
  const { items, lanes } = state.scene;
  const current = items.find(({ id }) => id === state.selected);
  if (current === undefined) {
    stepAlong(state, actions, 1);
    return;
  }
  for (let lane = current.lane + step; lane >= 0 && lane < lanes.length; lane += step) {
    const laneItems = items.filter((item) => item.lane === lane);
    if (laneItems.length > 0) {
      reveal(state, actions, nearest(laneItems, current.fromS));
      return;
    }
  }
}

function nearest(items: readonly Item[], timeS: number): Item | undefined {
  let best: Item | undefined;
  for (const item of items)
    if (best === undefined || Math.abs(item.fromS - timeS) < Math.abs(best.fromS - timeS))
      best = item;
  return best;
}

/** Selects an item and scrolls it into view. */
function reveal(state: StageState, actions: StageActions, item: Item | undefined): void {
  if (item === undefined) return;
  actions.select(item);
  const { fromS, toS, view, scroller } = state;
  if (item.fromS < fromS || item.fromS > toS) {
    const half = (toS - fromS) / 2;
    actions.show(item.fromS - half, item.fromS + half);
  }
  if (view === null) return;
  const y = getLaneCenterY(item.lane, view);
  const { scrollTop, clientHeight } = scroller;
  if (y < scrollTop + view.top || y > scrollTop + clientHeight - view.laneHeight)
    scroller.scrollTop = y - clientHeight / 2;
}
