import { type FaultSpan, describeFault, isActiveWithin } from '../../core/faults/fault-spans.ts';
import type { Witness, WitnessFault, WitnessOperation } from '../../core/verdict/witness.ts';

interface Damage extends Pick<Witness, 'operations' | 'atNs'> {
  /** The operations that contradict each other. The damage occurred between the first one and `atNs`. */
  readonly essential: readonly WitnessOperation[];
  /** The faults of the violation's cause, which are selected however early they were. */
  readonly linkedIds: readonly number[];
}

const maxEarlierFaults = 3;

/**
 * Selects the faults to show with a counterexample: those active at any time from its first
 * essential operation (such as the write that was lost) to the violation. If a single operation or
 * a node's state shows the violation, the damage may be older, so the most recent earlier faults
 * are included too.
 */
export function selectFaults(
  spans: readonly FaultSpan[],
  { operations, essential, atNs, linkedIds }: Damage,
): WitnessFault[] {
  const toNs = atNs ?? Infinity;
  const fromNs = Math.min(toNs, ...essential.map(({ callNs }) => callNs));
  const begun = spans.filter(({ begin }) => begin.timeNs <= toNs);
  const active = begun.filter((span) => isActiveWithin(span, fromNs, toNs));
  const earlier = begun.filter((span) => !active.includes(span));
  const earlierCount = essential.length < 2 ? maxEarlierFaults : active.length === 0 ? 1 : 0;
  const selected = new Set([
    ...active,
    ...earlier.filter(({ faultId }) => linkedIds.includes(faultId)),
    ...earlier.slice(Math.max(0, earlier.length - earlierCount)),
  ]);
  return begun
    .filter((span) => selected.has(span))
    .map((span): WitnessFault => {
      const overlapped = operations.flatMap((operation, at) =>
        essential.includes(operation) &&
        isActiveWithin(span, operation.callNs, operation.returnNs ?? operation.callNs)
          ? at
          : [],
      );
      const isDuring = overlapped.length > 0 || operations.length === 0;
      return {
        faultId: span.faultId,
        fault: span.name,
        summary: describeFault(span.end?.phase === 'end' ? span.end : span.begin),
        beginNs: span.begin.timeNs,
        activeNs: span.active?.timeNs ?? null,
        endNs: span.heal?.timeNs ?? null,
        timing: earlier.includes(span) ? 'before' : isDuring ? 'during' : 'between',
        operations: overlapped,
      };
    });
}
