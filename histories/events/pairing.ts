import type { OpEvent } from '../../core/history/event.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { BadInput } from '../bad-input.ts';
import type { LooseEvent } from './loose-event.ts';
import { ProcessMap } from './process-map.ts';

/** Tracks the open invocation of each process and pairs completions with it. */
export interface Pairing {
  /**
   * If the event is an invocation by a process that still has an open one, returns the open one;
   * otherwise null. That operation is indeterminate and must be completed in the history first.
   */
  unansweredBefore(event: LooseEvent): LooseEvent | null;
  /**
   * Returns the invocation that an event belongs to, or the event itself if it is an invocation.
   * Returns null for an `info` event of a named process without an open invocation, and `BadInput`
   * for any other unpaired completion.
   */
  findInvocation(event: LooseEvent): LooseEvent | BadInput | null;
  /** The number of invocations whose process continued without a completion. */
  unanswered(): number;
}

/**
 * Creates a tracker that matches each completion to its process's open invocation, and counts the
 * invocations that never completed. Each process has at most one open invocation.
 */
export function createPairing(): Pairing {
  const open = new ProcessMap<LooseEvent>();
  /** The last invocation of each process that had no completion. */
  const givenUp = new Map<number, LooseEvent>();
  let unanswered = 0;
  return {
    unansweredBefore(event) {
      if (event.phase !== 'invoke') return null;
      const before = open.get(event.process);
      if (before === undefined) return null;
      unanswered++;
      givenUp.set(event.process, before);
      return before;
    },
    findInvocation(event) {
      const { process, phase, op } = event;
      if (phase === 'invoke') {
        open.set(process, event);
        return event;
      }
      const invocation = open.get(process);
      const earlier = unanswered === 0 ? undefined : givenUp.get(process);
      if (earlier !== undefined && isEcho(event, earlier) && !isEcho(event, invocation)) {
        return createOverlapError(event, earlier);
      }
      if (invocation !== undefined && (op === undefined || op === invocation.op)) {
        open.delete(process);
        return invocation;
      }
      if (invocation === undefined && event.isNamed && phase === 'info') return null;
      return earlier === undefined
        ? createUnpairedError(event, invocation)
        : createOverlapError(event, earlier);
    },
    unanswered: () => unanswered,
  };
}

/** Whether a completion repeats the value of an invocation, as those of writes do. */
function isEcho({ op, value }: LooseEvent, invocation: LooseEvent | undefined): boolean {
  if (invocation === undefined || value === null) return false;
  return (op ?? invocation.op) === invocation.op && sameData(value, invocation.value);
}

function createUnpairedError(
  { process, phase, op, where }: LooseEvent,
  invocation: LooseEvent | undefined,
) {
  const expected =
    invocation === undefined
      ? `an invocation by process ${process} first (a mapping from --write-mapping can skip other records)`
      : `the end of the ${String(invocation.op)} that process ${process} began`;
  return new BadInput(where, expected, formatEvent(phase, op));
}

function createOverlapError(
  { process, phase, op, where }: LooseEvent,
  earlier: LooseEvent,
): BadInput {
  return new BadInput(
    where,
    `process ${process} to run one operation at a time (it invoked another in line ${earlier.where.line}, so this completion is ambiguous)`,
    formatEvent(phase, op),
  );
}

const formatEvent = (phase: OpEvent['phase'], op: string | undefined): string =>
  op === undefined ? phase : `${phase} ${op}`;
