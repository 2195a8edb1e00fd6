import type { Model } from '../../models/model.ts';
import type { ObjectName } from '../../models/view.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { findCounterContradiction } from './counter-contradiction.ts';
import { findRegisterContradiction } from './register-contradiction.ts';
import { createMutexMonitor } from './mutex.ts';
import { createSetElement } from './set-element.ts';
import { createUniqueAppends } from './unique-appends.ts';
import { createUniquePriorityQueue } from './unique-priority-queue.ts';
import { createUniqueQueue } from './unique-queue.ts';
import { createUniqueRegister } from './unique-register.ts';
import { createUniqueStack } from './unique-stack.ts';
import { createUnitCounter } from './unit-counter.ts';

/**
 * Creates a fast specialized decider for one kind of object, or returns null if it does not apply.
 * Tests compare each monitor with the general search.
 */
export type Monitor = (model: Model, operations: Operations) => Decider | null;

/** The monitor for each object that has one. */
const monitorFor: Readonly<Record<ObjectName, Monitor>> = {
  register: (model, operations) =>
    createUniqueRegister(model, operations) ?? findRegisterContradiction(model, operations),
  appendable: createUniqueAppends,
  queue: createUniqueQueue,
  stack: createUniqueStack,
  'priority-queue': createUniquePriorityQueue,
  set: createSetElement,
  counter: (model, operations) =>
    createUnitCounter(model, operations) ?? findCounterContradiction(model, operations),
  mutex: createMutexMonitor,
};

/**
 * Creates the monitor for the first operation's object. Returns null if it cannot decide all
 * operations.
 */
export const createMonitor: Monitor = (model, operations) => {
  const view = operations.length === 0 ? null : (model.view?.(operations.operation(0)) ?? null);
  return view === null ? null : monitorFor[view.object](model, operations);
};
