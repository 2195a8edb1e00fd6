import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { BenchCell } from '../../../core/run/bench.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import type { System } from '../../../core/system/system.ts';
import { keyOperationsOf } from '../load/key-operations.ts';
import { type KeyRange, toStoredKey } from '../load/translating-client.ts';
import { createValueCodec } from '../load/values.ts';

export interface ValueProbeOptions extends KeyRange {
  readonly system: System;
  readonly cell: Pick<BenchCell, 'settings' | 'valueBytes'>;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** A cluster that has just become ready may still reject requests. */
const integerDeadlineMs = 5000;
const stringDeadlineMs = 1000;
const pauseMs = 50;

/**
 * Returns whether a custom system stores integers, but not the generator's strings. `dtest run`
 * sends only integers, so a working client may convert what it reads to a number. With strings, that
 * would look like lost writes.
 */
export async function needsIntegers(
  nodes: readonly Node[],
  options: ValueProbeOptions,
): Promise<boolean> {
  const node = await findStoringNode(nodes, 7, integerDeadlineMs, options);
  if (node === null) return false;
  const text = createValueCodec(options.cell.valueBytes).textOf(7);
  return (await findStoringNode([node], text, stringDeadlineMs, options)) === null;
}

/** Tries the nodes in turn, and returns the first that reads back what was written through it. */
async function findStoringNode(
  nodes: readonly Node[],
  value: number | string,
  deadlineMs: number,
  options: ValueProbeOptions,
): Promise<Node | null> {
  const endMs = performance.now() + deadlineMs;
  // A single stall must not decide.
  for (let pass = 0; pass < 3 || performance.now() < endMs; pass++) {
    for (const node of nodes) {
      options.signal.throwIfAborted();
      if (await isReadBack(node, value, options).catch(() => false)) return node;
    }
    await realClock.sleep(pauseMs, options.signal);
  }
  return null;
}

async function isReadBack(
  node: Node,
  value: number | string,
  options: ValueProbeOptions,
): Promise<boolean> {
  const {
    system,
    cell: { settings },
    timeoutMs,
  } = options;
  const key = toStoredKey(0, options);
  const [read, write] = keyOperationsOf(system);
  await using client = await system.driver.connect(node, { settings, timeoutMs, clock: realClock });
  await client.invoke({ op: write, key, value });
  const outcome = await client.invoke({ op: read, key, value: null });
  return outcome.phase === 'ok' && outcome.value === value;
}
