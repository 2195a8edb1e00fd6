import type { OpEvent } from '../../../core/history/event.ts';
import type { Model, ModelOperation } from '../../models/model.ts';
import type { PendingOperation } from './event-buffer.ts';
import type { LivePartition } from './live-partition.ts';

/** The open call of each process. */
export interface OpenCalls {
  begin(event: OpEvent, part: LivePartition): void;
  /**
   * Completes a process's call. Returns the partition that can now advance, or null if the process
   * had no call.
   */
  end(process: number, how: PendingOperation['end'], complete?: OpEvent): LivePartition | null;
  processes(): readonly number[];
}

/** Creates a tracker of each process's open call. */
export function createOpenCalls(model: Model): OpenCalls {
  const calls = new Map<
    number,
    { readonly pending: PendingOperation; readonly part: LivePartition }
  >();
  return {
    begin(event, part) {
      const pending: PendingOperation = { invoke: event, end: 'in-flight', slot: -1 };
      calls.set(event.process, { pending, part });
      part.hold({ kind: 'call', pending });
    },
    end(process, how, complete) {
      const call = calls.get(process);
      calls.delete(process);
      if (call === undefined || call.pending.end === 'given-up') return null;
      const { pending, part } = call;
      pending.end = how;
      if (complete !== undefined) {
        pending.complete = complete;
        assertSamePartition(model, part, pending);
        part.hold({ kind: 'return', pending });
      }
      return part;
    },
    processes: () => [...calls.keys()],
  };
}

/** Converts an invocation to an operation with an unknown result. */
export function toPendingOperation(event: OpEvent): ModelOperation {
  const { process, op, key = null, value: input } = event;
  return { process, op, key, input, output: null, phase: 'info' };
}

/**
 * Throws if an operation's partition depends on its result, because a stream must choose the
 * partition at the invocation.
 */
function assertSamePartition(
  model: Model,
  part: LivePartition,
  { invoke, complete }: PendingOperation,
): void {
  if (complete?.phase !== 'ok') return;
  const key = model.partition({
    ...toPendingOperation(invoke),
    output: complete.value,
    phase: 'ok',
  });
  if (key === part.key) return;
  throw new Error(
    `expected the response at event ${complete.index} to belong to ${String(part.key)} like its ` +
      `call, got ${String(key)}; check the whole history instead of a stream`,
  );
}
