/**
 * A search configuration: the relevant state of a partial linearization. At each return, the
 * linearization has all operations that returned earlier and none that was called later
 * (just-in-time linearization, Lowe 2017, section 5). So a configuration needs only
 * - the resulting *state*,
 * - the indeterminate operations that it has linearized, as a *used set*,
 * - the open operations that it has linearized, which are *done*,
 * - the open operations that are *droppable*: they could have happened just before another
 *   operation that overwrites them.
 *
 * It is stored as a row of integers: the state, the used set, the done bitset and the droppable
 * bitset. Each open operation has one bit in each bitset.
 */
export const stateField = 0;
export const usedField = 1;
export const doneField = 2;

/** Returns the number of integers in a configuration row whose bit sets have `words` words each. */
export function getRowStride(words: number): number {
  return 2 + 2 * words;
}

/** Returns the number of 32-bit words in a bit set of `slots` bits, at least 1. */
export function countBitSetWords(slots: number): number {
  return Math.max(1, (slots + 31) >> 5);
}

/** Returns whether bit number `slot` is set in the bit set that starts at `rows[from]`. */
export function hasBit(rows: Int32Array, from: number, slot: number): boolean {
  return (((rows[from + (slot >> 5)] as number) >>> (slot & 31)) & 1) === 1;
}

/** Sets bit number `slot` in the bit set that starts at `rows[from]`. */
export function setBit(rows: Int32Array, from: number, slot: number): void {
  rows[from + (slot >> 5)] = (rows[from + (slot >> 5)] as number) | (1 << (slot & 31));
}

/** Clears bit number `slot` in the bit set that starts at `rows[from]`. */
export function clearBit(rows: Int32Array, from: number, slot: number): void {
  rows[from + (slot >> 5)] = (rows[from + (slot >> 5)] as number) & ~(1 << (slot & 31));
}

/** Copies the array into one that is at least twice as long. */
export function growArray(array: Int32Array, minLength: number): Int32Array<ArrayBuffer> {
  const longer = new Int32Array(Math.max(2 * array.length, minLength));
  longer.set(array);
  return longer;
}
