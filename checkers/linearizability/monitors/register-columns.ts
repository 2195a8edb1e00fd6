import type { Model } from '../../models/model.ts';
import { createExchangeCursor } from '../exchange-cursor.ts';
import { nothing } from '../exchanges.ts';
import type { Operations } from '../operations.ts';

/**
 * The operations on a register, with numbers for its values: 0 for the initial value, the others in
 * the order of their appearance. If a value is written again, or equals the initial one, the new
 * write gets a new number.
 */
export interface RegisterColumns {
  readonly operations: Operations;
  /** For each operation, the value that a read returned or a cas expected; -1 for a write. */
  readonly observed: Int32Array;
  /** For each operation, the value that a write or cas left; -1 for a read. */
  readonly produced: Int32Array;
  /**
   * For each value, the operation that wrote it; -1 for the initial value and for values that were never
   * written.
   */
  readonly producers: Int32Array;
  readonly values: number;
}

/**
 * Builds arrays of the value that each register operation observed and wrote, and of the operation
 * that wrote each value. Returns null if an operation is not on a register, or if an observed value
 * was written twice.
 */
export function buildRegisterColumns(model: Model, operations: Operations): RegisterColumns | null {
  const exchange = createExchangeCursor(model, 'register', operations);
  const initial = exchange.numberOf(model.stateKey(model.init));
  const numbers = new Map<number, number>([[initial, 0]]);
  const observed = new Int32Array(operations.length);
  const produced = new Int32Array(operations.length);
  // Each operation has at most two values.
  const producers = new Int32Array(2 * operations.length + 1).fill(-1);
  const isObserved = new Uint8Array(producers.length);
  const isAmbiguous = new Uint8Array(producers.length);
  let values = 1;
  const numberOf = (value: number): number => {
    let number = numbers.get(value);
    if (number === undefined) numbers.set(value, (number = values++));
    return number;
  };
  for (let at = 0; at < operations.length; at++) {
    if (!exchange.goTo(at)) return null;
    observed[at] = exchange.found;
    produced[at] = exchange.left;
    if (observed[at] !== nothing) {
      const value = numberOf(observed[at] as number);
      if (isAmbiguous[value] === 1) return null;
      isObserved[value] = 1;
      observed[at] = value;
    }
    if (produced[at] === nothing) continue;
    let value = numberOf(produced[at] as number);
    if (value === 0 || producers[value] !== -1) {
      if (isObserved[value] === 1) return null;
      isAmbiguous[value] = 1;
      value = values++;
    }
    producers[value] = at;
    produced[at] = value;
  }
  return { operations, observed, produced, producers, values };
}
