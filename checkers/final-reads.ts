import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';

/**
 * The deadline of a checker that is given none: replicas need not show an update sooner than this.
 * A run does not wait this long: it polls until the replicas converge, or until `--settle`.
 */
export const defaultSettleMs = 5000;

/**
 * Returns the last successful read of a run's recovery stage on each node, or of each process if
 * the history names no nodes. The reads must be of one key, in the order of their invocations.
 */
export function listLastRecoveryReads<Read extends Operation>(reads: readonly Read[]): Read[] {
  const succeeded = reads.filter(
    ({ invoke, complete }) => invoke.stage === 'recovery' && complete?.phase === 'ok',
  );
  return [...new Map(succeeded.map((read) => [nameReader(read.invoke), read])).values()];
}

/** Like `listLastRecoveryReads`, but also counts the reads that the history marks as final. */
export function listLastFinalReads(reads: readonly Operation[]): Operation[] {
  return [
    ...new Map(reads.filter(isFinalRead).map((read) => [nameReader(read.invoke), read])).values(),
  ];
}

/** Whether a read succeeded, and belongs to a run's recovery stage or is marked as final. */
export function isFinalRead({ invoke, complete }: Operation): boolean {
  return complete?.phase === 'ok' && (invoke.stage === 'recovery' || complete.final === true);
}

/** Whether a final read must show an update. A mark states that the replicas had time to converge. */
export function isSettledRead(
  { invoke, complete }: Operation,
  updateNs: number,
  settleMs: number,
): boolean {
  return isPastDeadline(invoke, updateNs, complete?.final === true ? 0 : settleMs);
}

/** Returns the node of an event, or its process if the history names no nodes. */
export function nameReader({ node, process }: OpEvent): string {
  return node ?? `process ${process}`;
}

/** Whether a read began when the replicas had had `settleMs` to converge on an update. */
export function isPastDeadline(read: OpEvent, updateNs: number, settleMs: number): boolean {
  return read.timeNs >= updateNs + settleMs * 1e6;
}

/** Explains why a replica that lags in a final read is not a violation. */
export function describeEarlyRead(violation: string, settleMs: number): string {
  return `${violation}, but the replicas had not had ${settleMs / 1000} s to converge`;
}
