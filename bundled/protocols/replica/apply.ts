import type { AppliedEntry, ConsensusSnapshot } from '../consensus.ts';
import {
  type NamedCommand,
  isNamedCommand,
  isIdempotent,
  isSameCommandName,
  sizeOfRequest,
} from './command.ts';
import { onProposalLost } from './route.ts';
import { enqueue, completeRequest, takeWaiters } from './complete-request.ts';
import type { PendingRequest, StepContext } from './state.ts';

/** Applies the next log entry, and completes the requests that wait for its index. */
export function apply<Inner, Message>(
  context: StepContext<Inner, Message>,
  entry: AppliedEntry,
): void {
  const { state } = context;
  const { index, command } = entry;
  if (index !== state.appliedIndex + 1) {
    throw new Error(`expected the entry at index ${state.appliedIndex + 1} to apply, got ${index}`);
  }
  const named = isNamedCommand(command) ? command : undefined;
  const reply = named && context.machine.apply(state.machine, index, named.request);
  state.appliedIndex = index;
  state.sinceSnapshot.entries += 1;
  if (named !== undefined) state.sinceSnapshot.bytes += sizeOfRequest(named.request);
  const forwarded = named?.via?.boot === state.boot && state.forwarded.get(named.via.number);
  if (forwarded && reply !== undefined) completeRequest(context, forwarded, reply);
  for (const pending of takeWaiters(state.proposed, index)) {
    if (reply !== undefined && isProposalOf(pending, named))
      completeRequest(context, pending, reply);
    else onProposalLost(context, pending);
  }
  for (const pending of takeWaiters(state.readable, index)) readNow(context, pending);
}

function isProposalOf({ stage }: PendingRequest, command: NamedCommand | undefined): boolean {
  return (
    command !== undefined && stage.kind === 'proposed' && isSameCommandName(stage.name, command)
  );
}

/**
 * Completes a pending read with the key's value in the state machine, which must already have
 * applied the read's log index.
 */
export function readNow<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
): void {
  if (pending.request.op !== 'get') return;
  completeRequest(
    context,
    pending,
    context.machine.read(context.state.machine, pending.request.key),
  );
}

/**
 * Replaces the state machine's state with a snapshot. Proposals at the skipped indexes become
 * indeterminate, because their entries can no longer be inspected. Writes in a session are retried
 * to learn the outcome.
 */
export function restore<Inner, Message>(
  context: StepContext<Inner, Message>,
  { snapshot, isBack = false }: { readonly snapshot: ConsensusSnapshot; readonly isBack?: boolean },
): void {
  const { state } = context;
  if (snapshot.index < state.appliedIndex && !isBack) {
    throw new Error(
      `expected a snapshot of index ${state.appliedIndex} or later, got one of ${snapshot.index}`,
    );
  }
  state.machine = context.machine.restoreSnapshot(snapshot.machine);
  state.appliedIndex = snapshot.index;
  state.counters.snapshotsRestored += 1;
  resetSnapshotCounters(context, snapshot.machine.length);
  for (const index of indexesUpTo(state.proposed, snapshot.index)) {
    for (const pending of takeWaiters(state.proposed, index)) onIndeterminate(context, pending);
  }
  for (const index of indexesUpTo(state.readable, snapshot.index)) {
    for (const pending of takeWaiters(state.readable, index)) readNow(context, pending);
  }
}

function indexesUpTo(waiting: ReadonlyMap<number, unknown>, upTo: number): number[] {
  return [...waiting.keys()].filter((index) => index <= upTo);
}

function onIndeterminate<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
): void {
  pending.unresolved = true;
  if (isIdempotent(pending.request) && pending.from.kind === 'client') {
    enqueue(context.state, pending);
    context.retry = true;
    return;
  }
  const reason = 'a snapshot took the place of the log where the command was proposed';
  completeRequest(context, pending, { kind: 'unknown', reason });
}

/**
 * Returns whether to take a snapshot. Its cost grows with the state, so the byte threshold does
 * too.
 */
export function isSnapshotDue<Inner, Message>({ state }: StepContext<Inner, Message>): boolean {
  const { entries, bytes, snapshotBytes } = state.sinceSnapshot;
  return (
    entries >= state.settings.snapshotEntries ||
    bytes > Math.max(minBytesBetweenSnapshots, snapshotBytes)
  );
}

const minBytesBetweenSnapshots = 2 ** 25;

/** Takes a snapshot of the state machine and resets the counters that trigger the next one. */
export function takeMachineSnapshot<Inner, Message>(
  context: StepContext<Inner, Message>,
): ConsensusSnapshot['machine'] {
  const bytes = context.machine.takeSnapshot(context.state.machine);
  context.state.counters.snapshotsTaken += 1;
  resetSnapshotCounters(context, bytes.length);
  return bytes;
}

function resetSnapshotCounters<Inner, Message>(
  { state }: StepContext<Inner, Message>,
  bytes: number,
): void {
  Object.assign(state.sinceSnapshot, { entries: 0, bytes: 0, snapshotBytes: bytes });
}
