// Spreading an array into arguments, as in `Math.max(...values)`, overflows the stack at about 100,000
// elements. Use these functions for arrays that grow with a history.

/** The largest value; `-Infinity` if there is none. */
export function findMax(values: readonly number[]): number {
  return values.reduce((max, value) => Math.max(max, value), -Infinity);
}

/** The smallest value; `Infinity` if there is none. */
export function findMin(values: readonly number[]): number {
  return values.reduce((min, value) => Math.min(min, value), Infinity);
}

/** Appends all items to `target`. Unlike `push(...items)`, it cannot overflow the stack. */
export function pushAll<Item>(target: Item[], items: Iterable<Item>): void {
  for (const item of items) target.push(item);
}

/** The difference of two multisets. Items with the same identity are equal. */
export function subtract<Item>(
  all: readonly Item[],
  some: readonly Item[],
  identify: (item: Item) => string,
): Item[] {
  const unmatched = Map.groupBy(
    some.map((item) => identify(item)),
    String,
  );
  return all.filter((item) => unmatched.get(identify(item))?.pop() === undefined);
}
