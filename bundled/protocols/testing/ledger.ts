import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { AppliedEntry, Command } from '../consensus.ts';
import type { ConsensusResponse } from './host.ts';
import { formatCommand } from './machine.ts';
import { InvariantViolation } from './violation.ts';

/** A command proposed to a node, and its status. All commands of a run are distinct. */
export interface Proposal {
  readonly id: number;
  readonly key: string;
  phase: 'asked' | 'proposed' | 'rejected';
  index?: number;
  /** Whether the command is in the committed log. */
  applied: boolean;
}

/** A linearizable read. When it began, some node knew all entries up to `floor` to be committed. */
export interface ReadRequest {
  readonly id: number;
  readonly node: NodeId;
  readonly floor: number;
  phase: 'asked' | 'readable' | 'rejected';
  index?: number;
}

/**
 * The requests and the committed log as a global observer sees them. It checks state machine safety
 * (Raft §5.4.3): no two nodes apply different commands at one index, and each node applies all
 * indexes in order. It also checks each response against the log.
 */
export class Ledger {
  readonly #linearizableReads: boolean;
  readonly #log: { readonly key: string; readonly node: NodeId }[] = [];
  /** The log index of each command. */
  readonly #indexes = new Map<string, number>();
  readonly #proposals = new Map<string, Proposal>();
  /** By id, which counts from 1. */
  readonly #requests = new Map<number, Proposal | ReadRequest | 'admin'>();

  constructor({ linearizableReads }: { readonly linearizableReads: boolean }) {
    this.#linearizableReads = linearizableReads;
  }

  /** The highest index that any node has applied. */
  get height(): number {
    return this.#log.length;
  }

  addProposal(command: Command): Proposal {
    const key = formatCommand(command);
    if (this.#proposals.has(key)) throw new Error(`expected distinct commands, got ${key} twice`);
    const proposal: Proposal = { id: this.#requests.size + 1, key, phase: 'asked', applied: false };
    this.#proposals.set(key, proposal);
    this.#requests.set(proposal.id, proposal);
    return proposal;
  }

  addRead(node: NodeId, floor: number): ReadRequest {
    const read: ReadRequest = { id: this.#requests.size + 1, node, floor, phase: 'asked' };
    this.#requests.set(read.id, read);
    return read;
  }

  /** Returns the id for an administrative request. */
  addAdminRequest(): number {
    return this.#requests.set(this.#requests.size + 1, 'admin').size;
  }

  /** Records that a node applied this entry after `appliedIndex`. */
  recordApplied(node: NodeId, { index, command }: AppliedEntry, appliedIndex: number): void {
    assertInOrder(node, index === appliedIndex + 1, `${index} after ${appliedIndex}`);
    this.#compare(node, index, formatCommand(command));
  }

  /** Records that a node restored a snapshot of these commands, starting at index 1. */
  recordRestored(node: NodeId, commands: readonly Command[], appliedIndex: number): void {
    const { length } = commands;
    assertInOrder(node, length >= appliedIndex, `${length} after ${appliedIndex}`);
    for (const [at, command] of commands.entries())
      this.#compare(node, at + 1, formatCommand(command));
  }

  recordResponse(response: ConsensusResponse): void {
    const { id, kind } = response;
    const request = this.#requests.get(id);
    if (request === 'admin') return;
    const mismatch = `expected a response that matches a request, got ${kind} for ${id}`;
    if (request === undefined || kind === 'administered') throw new Error(mismatch);
    if (request.phase !== 'asked') {
      throw new InvariantViolation(
        'one answer',
        `${id} was answered ${request.phase}, then ${kind}`,
      );
    }
    if ('key' in request && kind !== 'readable') {
      request.phase = kind;
      if (kind === 'proposed') request.index = response.index;
      this.#checkProposal(request.key);
    } else if ('floor' in request && kind !== 'proposed') {
      request.phase = kind;
      if (kind === 'readable') request.index = response.index;
      this.#checkRead(request);
    } else {
      throw new Error(mismatch);
    }
  }

  #compare(node: NodeId, index: number, key: string): void {
    const known = this.#log[index - 1];
    if (known === undefined) this.#extend(node, key);
    else if (known.key !== key) {
      const detail = `index ${index} is ${known.key} at ${known.node}, ${key} at ${node}`;
      throw new InvariantViolation('state machine safety', detail);
    }
  }

  #extend(node: NodeId, key: string): void {
    const earlier = this.#indexes.get(key);
    const index = this.#log.push({ key, node });
    if (earlier !== undefined && this.#proposals.has(key)) {
      const detail = `${node} applied ${key} at ${index}, but it is already at ${earlier}`;
      throw new InvariantViolation('fate of proposals', detail);
    }
    this.#indexes.set(key, index);
    this.#checkProposal(key);
  }

  /** Checks that a command is applied only at its proposed index, and never if it was rejected. */
  #checkProposal(key: string): void {
    const proposal = this.#proposals.get(key);
    const index = this.#indexes.get(key);
    if (proposal === undefined || index === undefined) return;
    proposal.applied = true;
    if (proposal.phase !== 'rejected' && (proposal.index ?? index) === index) return;
    const output =
      proposal.phase === 'rejected' ? 'rejected' : `proposed at ${proposal.index ?? 0}`;
    throw new InvariantViolation('fate of proposals', `${key} was ${output}, applied at ${index}`);
  }

  #checkRead({ node, floor, index }: ReadRequest): void {
    if (!this.#linearizableReads || index === undefined || index >= floor) return;
    const detail = `${node} answered at ${index}, ${floor} was committed`;
    throw new InvariantViolation('linearizable reads', detail);
  }
}

function assertInOrder(node: NodeId, holds: boolean, detail: string): void {
  if (!holds) throw new InvariantViolation('apply order', `${node} applied ${detail}`);
}
