import { callShard } from './call.ts';
import { resolveTransaction } from './resolution.ts';
import { type PrepareAction, createPart } from './part.ts';
import type { Attempt, Operation, ShardPart, StepContext } from './state.ts';

/**
 * Starts phase one of two-phase commit. The home shard (the first one, whose log holds the
 * decision) prepares first, so a transaction that is prepared elsewhere but unknown to its home can
 * be presumed aborted.
 */
export function startPrepare(
  context: StepContext,
  operation: Operation,
  parts: readonly ShardPart[],
): void {
  const { state } = context;
  const [first] = parts;
  if (first === undefined) throw new Error('expected a transaction to have steps, got none');
  const attempt: Attempt = {
    id: `${state.life}/${++state.numbers}`,
    home: first.shard,
    parts,
    awaited: new Set(parts.map(({ shard }) => shard)),
    isDeciding: false,
    doubts: 0,
  };
  operation.attempt = attempt;
  state.counters.transactions += 1;
  sendPrepare(context, operation, attempt, first);
}

/** Sends a prepare request to every participant except the transaction's home shard. */
export function prepareOthers(context: StepContext, operation: Operation, attempt: Attempt): void {
  for (const part of attempt.parts) {
    if (part.shard !== attempt.home) sendPrepare(context, operation, attempt, part);
  }
}

function sendPrepare(
  context: StepContext,
  operation: Operation,
  attempt: Attempt,
  part: ShardPart,
): void {
  const { id, home } = attempt;
  const isWriter = ({ shard, steps }: ShardPart): boolean =>
    shard !== home && steps.some(({ op }) => op !== 'get');
  const others = attempt.parts.filter(isWriter).map(({ shard }) => shard);
  const role: PrepareAction = {
    kind: 'prepare',
    id,
    home,
    others: part.shard === home ? others : [],
    ...expectedVersions(operation, part),
  };
  const call = { kind: 'prepare', operation: operation.id, attempt: id, part } as const;
  callShard(context, part.shard, createPart(role, part.steps), call);
}

/**
 * Returns the key versions that the operation's snapshot read saw, if any, for the steps sent to
 * one shard. The shard rejects these steps if their keys have changed since.
 */
export function expectedVersions(
  { versions }: Operation,
  { stepIndexes }: ShardPart,
): { readonly versions?: readonly number[] } {
  return versions.length === 0
    ? {}
    : { versions: stepIndexes.map((place) => versions[place] ?? 0) };
}

/**
 * Starts phase two of two-phase commit by sending the commit to the home shard, whose log holds the
 * decision. The transaction commits when that entry is in the log.
 */
export function requestCommit(context: StepContext, operation: Operation, attempt: Attempt): void {
  const { id, home } = attempt;
  attempt.isDeciding = true;
  const call = { kind: 'commit', operation: operation.id, attempt: id } as const;
  callShard(context, home, createPart({ kind: 'commit', id }), call);
}

/** Notifies the other shards of the commit. */
export function propagateCommit(context: StepContext, { id, home, parts }: Attempt): void {
  const left = parts.map(({ shard }) => shard).filter((shard) => shard !== home);
  const changes = parts.some(({ steps }) => steps.some(({ op }) => op !== 'get'));
  // The home shard keeps no commit record of a read-only transaction, so an abort releases its
  // locks.
  const outcome = changes ? 'commit' : 'abort';
  resolveTransaction(context, { id, home, outcome, left, isForAll: true });
}

/**
 * Abandons an operation's current transaction and starts aborting it on its shards. If the commit
 * was already requested, the outcome is fetched from the home shard instead, because only its log
 * holds the decision.
 */
export function abandonAttempt(context: StepContext, operation: Operation): void {
  const { attempt } = operation;
  operation.attempt = null;
  if (attempt === null) return;
  const { id, home, parts, isDeciding } = attempt;
  const left = parts.map(({ shard }) => shard).filter((shard) => !isDeciding || shard !== home);
  resolveTransaction(context, {
    id,
    home,
    outcome: isDeciding ? 'unknown' : 'abort',
    left,
    isForAll: true,
  });
}
