import type { IndeterminateOperations } from './indeterminate.ts';
import type { CallIndex } from './call-index.ts';
import type { Window } from './window.ts';

/** Moves a window over a call index. */
export interface LevelCursor {
  readonly callIndex: CallIndex;
  /**
   * Moves the window to a level: it has everything that was called before that return and is still
   * open.
   */
  moveTo(level: number): void;
}

/**
 * Creates a cursor that moves forward or backward through a history's returns, and keeps `window`
 * (the open operations) and `crashed` (the indeterminate ones) up to date.
 */
export function createCursor(
  callIndex: CallIndex,
  window: Window,
  crashed: IndeterminateOperations,
): LevelCursor {
  const { classOf, slotOf, returning, calledBefore } = callIndex;
  /** The level of the window; -1 before the first call. */
  let level = -1;
  let called = 0;

  const enter = (operation: number): void => {
    const slot = slotOf[operation] as number;
    const operationClass = classOf[operation] as number;
    if (slot < 0) crashed.add(operationClass);
    else window.enter(slot, operationClass, operation);
  };
  const forward = (): void => {
    if (level >= 0) window.leave(slotOf[returning[level] as number] as number);
    level++;
    for (const end = calledBefore[level] as number; called < end; called++) enter(called);
  };
  const backward = (): void => {
    level--;
    for (const end = calledBefore[level] as number; called > end;) {
      const operation = --called;
      const slot = slotOf[operation] as number;
      if (slot < 0) crashed.remove(classOf[operation] as number);
      else window.leave(slot);
    }
    enter(returning[level] as number);
  };
  return {
    callIndex,
    moveTo(target) {
      while (level < target) forward();
      while (level > target) backward();
    },
  };
}
