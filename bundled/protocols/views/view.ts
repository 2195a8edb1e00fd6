import type { NodeId } from '../../../core/cluster/node-id.ts';

/** A numbered set of replicas. An entry commits in a view only when all its members have it. */
export interface View {
  readonly number: number;
  /** The first member is the primary, which accepts writes. */
  readonly members: readonly NodeId[];
}

/** The latest view in the view register. */
export interface RegisteredView extends View {
  /**
   * Members that have all entries committed in earlier views. The next primary must be one of them.
   */
  readonly holders: readonly NodeId[];
}

export type ViewCommand =
  | { readonly kind: 'view'; readonly number: number; readonly members: readonly NodeId[] }
  /** Every member of this view has caught up with the primary. */
  | { readonly kind: 'settled'; readonly number: number };

/** Returns the register's initial value: view 0, which has no members. */
export function initialView(nodes: readonly NodeId[]): RegisteredView {
  return { number: 0, members: [], holders: nodes };
}

/**
 * Returns the registered view after a command: either the next view, or a note that all current
 * members hold the committed log (`settled`). Ignores commands that are stale, skip a view, or name
 * a primary that is not known to hold that log.
 */
export function applyViewCommand(current: RegisteredView, command: ViewCommand): RegisteredView {
  const { number, holders } = current;
  if (command.kind === 'settled') {
    return command.number === number ? { ...current, holders: current.members } : current;
  }
  const [first] = command.members;
  if (command.number !== number + 1 || first === undefined || !holders.includes(first)) {
    return current;
  }
  const { members } = command;
  return { number: command.number, members, holders: members.filter(among(holders)) };
}

function among(nodes: readonly NodeId[]): (node: NodeId) => boolean {
  return (node) => nodes.includes(node);
}

/**
 * Checks that an untrusted value is a valid command for the register that stores the current view.
 */
export function isViewCommand(value: unknown): value is ViewCommand {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, number, members } = value as Readonly<Record<string, unknown>>;
  if (!Number.isSafeInteger(number)) return false;
  if (kind === 'settled') return true;
  return kind === 'view' && Array.isArray(members) && members.every((id) => typeof id === 'string');
}
