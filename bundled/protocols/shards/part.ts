import type { Step, Transaction } from '../../../core/protocol/protocol.ts';
import { isNatural } from '../fields.ts';

/** A command in a shard's log: that shard's steps of a transaction, and what to do with them. */
export interface Part extends Transaction {
  readonly part: PartAction;
}

export type PartAction =
  /** A single-shard transaction, executed immediately. */
  | { readonly kind: 'alone'; readonly versions?: readonly number[] }
  /**
   * Phase one: lock the keys and vote to commit, or reject. The locks are held until the
   * transaction is resolved.
   */
  | PrepareAction
  /** Phase two. On the home shard, this entry is the commit point. */
  | { readonly kind: 'commit'; readonly id: string }
  /** A batch of transaction outcomes. */
  | { readonly kind: 'end'; readonly told: readonly TransactionOutcome[] };

/**
 * The outcome of a transaction. `abort` drops it, unless the home shard has committed it and
 * reports that instead. `forget` tells the home shard that all shards have committed, so the commit
 * record can be deleted.
 */
export type TransactionOutcome = readonly [id: string, outcome: 'commit' | 'abort' | 'forget'];

export interface PrepareAction {
  readonly kind: 'prepare';
  /** The globally unique transaction id. */
  readonly id: string;
  /** The shard whose log holds the decision. */
  readonly home: number;
  /** For the home shard only: the other shards with writes. */
  readonly others: readonly number[];
  /**
   * The expected version (log index of the last write) of each step's key. The prepare is rejected
   * if one differs.
   */
  readonly versions?: readonly number[];
}

/** Creates the log command for one shard's part of a transaction. */
export function createPart(role: PartAction, steps: readonly Step[] = []): Part {
  return { op: 'txn', steps, part: role };
}

/**
 * Validates the log command for one shard's part of a transaction, which may come from another
 * node. An invalid one has no effect on any replica.
 */
export function isPart(command: { readonly op: string }): command is Part {
  if (command.op !== 'txn' || !('part' in command)) return false;
  const { part, steps } = command as Part;
  if (typeof part !== 'object' || (part as unknown) === null) return false;
  if (part.kind === 'alone') return areVersions(part.versions, steps);
  if (part.kind === 'end') return Array.isArray(part.told) && part.told.every(isOutcome);
  if (typeof part.id !== 'string') return false;
  if (part.kind !== 'prepare') return (part.kind as string) === 'commit';
  return isNatural(part.home) && areCounts(part.others) && areVersions(part.versions, steps);
}

function isOutcome(value: unknown): value is TransactionOutcome {
  if (!Array.isArray(value) || typeof value[0] !== 'string') return false;
  return ['commit', 'abort', 'forget'].includes(value[1] as string);
}

function areVersions(versions: unknown, { length }: readonly Step[]): boolean {
  return versions === undefined || (areCounts(versions) && versions.length === length);
}

function areCounts(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(isNatural);
}
