import type { Json } from '../../core/json.ts';

/** An offset for each key. */
export type Offsets = Readonly<Record<string, number>>;

/** A message with its offset. */
export type Pair = readonly [offset: number, message: Json];

/**
 * Returns the messages of a poll by key, skipping anything that is not an offset with a message.
 */
export function listPolledMessages(
  value: Json,
): readonly (readonly [key: string, pairs: readonly Pair[]])[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value as Readonly<Record<string, Json>>).map(([key, pairs]) => [
    key,
    Array.isArray(pairs) ? (pairs as readonly Json[]).filter(isPair) : [],
  ]);
}

function isPair(value: Json): value is Pair {
  return Array.isArray(value) && value.length === 2 && Number.isInteger(value[0]);
}

/**
 * Returns the offset to poll next for each key that had messages in a poll result: its highest
 * offset plus one.
 */
export function getNextOffsets(value: Json): Offsets {
  const ends = listPolledMessages(value)
    .filter(([, pairs]) => pairs.length > 0)
    .map(([key, pairs]) => [key, Math.max(...pairs.map(([offset]) => offset)) + 1] as const);
  return Object.fromEntries(ends);
}
