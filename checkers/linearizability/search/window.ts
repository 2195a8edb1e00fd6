import { type PossibleOperations, createPossibleOperations } from './possible-operations.ts';
import type { OpenOperations } from './open-operations.ts';
import { type OperationClasses, operationKind } from './operation-classes.ts';
import type { Transitions } from './transitions.ts';

/**
 * The open operations at some point of the history. Each has a slot, which is free again after its
 * return, so there are as many slots as clients. The window can move forwards and backwards.
 */
export interface Window extends OpenOperations {
  readonly possible: PossibleOperations;
  /** Adds an operation. `order` is its position in call order. */
  enter(slot: number, operationClass: number, order: number): void;
  leave(slot: number): void;
}

/** Creates the set of operations that are open at the search's position in the history. */
export function createWindow(
  classes: OperationClasses,
  transitions: Transitions,
  words: number,
): Window {
  const perSlot = (): Int32Array => new Int32Array(32 * words);
  const slots = perSlot();
  const classAt = perSlot();
  const kindAt = perSlot();
  const orderAt = perSlot();
  const bits = [new Int32Array(words), new Int32Array(words), new Int32Array(words)] as const;
  const open = {
    words,
    slots,
    classAt,
    kindAt,
    orderAt,
    reads: bits[operationKind.read],
    blinds: bits[operationKind.blind],
    updates: bits[operationKind.update],
    open: 0,
    version: 1,
  };
  const toggle = (slot: number): void => {
    const mask = bits[kindAt[slot] as 0 | 1 | 2];
    mask[slot >> 5] = (mask[slot >> 5] as number) ^ (1 << (slot & 31));
    open.version++;
  };
  return Object.assign(open, {
    possible: createPossibleOperations(open, transitions),
    enter(slot: number, operationClass: number, order: number): void {
      classAt[slot] = operationClass;
      kindAt[slot] = classes.kindOf(operationClass);
      orderAt[slot] = order;
      let place = open.open++;
      for (; place > 0; place--) {
        const before = slots[place - 1] as number;
        if ((orderAt[before] as number) < order) break;
        slots[place] = before;
      }
      slots[place] = slot;
      toggle(slot);
    },
    leave(slot: number): void {
      // For a few slots, the methods of a typed array take longer to call than these loops take to run.
      let place = 0;
      while (slots[place] !== slot) place++;
      for (open.open--; place < open.open; place++) slots[place] = slots[place + 1] as number;
      toggle(slot);
    },
  });
}
