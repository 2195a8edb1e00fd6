import type { NodeId } from '../../../core/node-id.ts';
import type { AppliedEntry, Command } from '../consensus.ts';
import { InvariantViolation } from './violation.ts';

/** A command proposed to a node, and its status. All commands of a run are distinct. */
export interface Proposal {
  readonly id: number;
  readonly node: NodeId;
  readonly command: Command;
  phase: 'asked' | 'proposed' | 'rejected';
  index?: number;
  /** Whether the command is in the committed log. */
  applied: boolean;
}

/**
 * The committed log as a global observer sees it. It checks state machine safety (Raft §5.4.3): no
 * two nodes apply different commands at one index, and each node applies all indexes in order.
 */
export interface Ledger {
  /** The highest index that any node has applied. */
  readonly height: number;
  commandAt(index: number): Command;
  /** Records that a node applied this entry after `appliedIndex`. */
  applied(node: NodeId, entry: AppliedEntry, appliedIndex: number): void;
  /** Records that a node restored a snapshot of these commands, starting at index 1. */
  restored(node: NodeId, commands: readonly Command[], appliedIndex: number): void;
  asked(proposal: Proposal): void;
  /** Records a change of the proposal's `phase` or `index`. */
  answered(proposal: Proposal): void;
}

interface LedgerState {
  readonly log: { readonly key: string; readonly command: Command; readonly node: NodeId }[];
  /** The log index of each command. */
  readonly indexes: Map<string, number>;
  readonly proposals: Map<string, Proposal>;
}

/**
 * Creates a record of applied commands, which checks that all nodes apply the same ones in order.
 */
export function createLedger(): Ledger {
  const state: LedgerState = { log: [], indexes: new Map(), proposals: new Map() };
  const { log } = state;
  return {
    get height() {
      return log.length;
    },
    commandAt: (index) => log[index - 1]?.command,
    applied(node, entry, appliedIndex) {
      assertInOrder(node, entry.index === appliedIndex + 1, `${entry.index} after ${appliedIndex}`);
      compare(state, node, entry.index, entry.command);
    },
    restored(node, commands, appliedIndex) {
      assertInOrder(
        node,
        commands.length >= appliedIndex,
        `${commands.length} after ${appliedIndex}`,
      );
      commands.forEach((command, at) => {
        compare(state, node, at + 1, command);
      });
    },
    asked(proposal) {
      const key = keyOf(proposal.command);
      if (state.proposals.has(key)) throw new Error(`expected distinct commands, got ${key} twice`);
      state.proposals.set(key, proposal);
    },
    answered(proposal) {
      checkProposal(state, keyOf(proposal.command));
    },
  };
}

function compare(state: LedgerState, node: NodeId, index: number, command: Command): void {
  const known = state.log[index - 1];
  if (known === undefined) {
    extend(state, node, command);
    return;
  }
  if (known.command === command || known.key === keyOf(command)) return;
  const detail = `index ${index} is ${known.key} at ${known.node}, ${keyOf(command)} at ${node}`;
  throw new InvariantViolation('state machine safety', detail);
}

function extend(state: LedgerState, node: NodeId, command: Command): void {
  const key = keyOf(command);
  const earlier = state.indexes.get(key);
  state.log.push({ key, command, node });
  if (earlier !== undefined && state.proposals.has(key)) {
    const detail = `${node} applied ${key} at ${state.log.length}, it stands at ${earlier} already`;
    throw new InvariantViolation('fate of proposals', detail);
  }
  state.indexes.set(key, state.log.length);
  checkProposal(state, key);
}

/** Checks that a command is applied only at its proposed index, and never if it was rejected. */
function checkProposal(state: LedgerState, key: string): void {
  const proposal = state.proposals.get(key);
  const index = state.indexes.get(key);
  if (proposal === undefined || index === undefined) return;
  proposal.applied = true;
  if (proposal.phase !== 'rejected' && (proposal.index ?? index) === index) return;
  const output = proposal.phase === 'rejected' ? 'rejected' : `proposed at ${proposal.index ?? 0}`;
  throw new InvariantViolation('fate of proposals', `${key} was ${output}, applied at ${index}`);
}

function assertInOrder(node: NodeId, holds: boolean, detail: string): void {
  if (!holds) throw new InvariantViolation('apply order', `${node} applied ${detail}`);
}

function keyOf(command: Command): string {
  return typeof command === 'string' ? command : JSON.stringify(command);
}
