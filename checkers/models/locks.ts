import type { ModelOperation } from './model.ts';

/** The operations of locks that track their holder. */
export const lockOperations = ['acquire', 'release'] as const;

/** Formats a lock operation: `acquire by process 3`, with the output if there is one. */
export function describeLocking({ op, process }: ModelOperation, output = ''): string {
  return `${op} by process ${process}${output === '' ? '' : ` → ${output}`}`;
}

/**
 * Marks indeterminate acquisitions by processes that did nothing afterwards. No other process could
 * release the lock, so nothing that returned can come after such an acquisition in a linearization.
 * So the acquisition can be left out.
 */
export function findAbandonedAcquisitions(
  operations: readonly ModelOperation[],
): readonly boolean[] {
  const last = new Map(operations.map(({ process }, at) => [process, at]));
  return operations.map(
    ({ op, phase, process }, at) =>
      op === 'acquire' && phase === 'info' && last.get(process) === at,
  );
}

/** Validates that a lock's initial holder is a process number. */
export function parseHolder(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value)) return value;
  throw new Error(
    `expected the holder to be the number of a process, got ${JSON.stringify(value)}`,
  );
}
