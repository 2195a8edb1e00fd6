import type { ConsensusResponse } from './host.ts';
import type { ClusterContext } from './cluster-types.ts';
import { InvariantViolation } from './violation.ts';

/** Records a response with its request, and checks that reads are linearizable. */
export function recordResponse<State, Message>(
  world: ClusterContext<State, Message>,
  response: ConsensusResponse,
): void {
  if (world.adminRequests.has(response.id)) return;
  if (response.kind === 'administered') {
    throw new Error(`expected the id of an administrative request, got ${response.id}`);
  }
  const proposal = world.proposals.get(response.id);
  if (proposal !== undefined && response.kind !== 'readable') {
    if (proposal.phase !== 'asked') throw duplicateResponse(response, proposal.phase);
    proposal.phase = response.kind;
    if (response.kind === 'proposed') proposal.index = response.index;
    world.ledger.answered(proposal);
    return;
  }
  const read = world.readings.get(response.id);
  if (read === undefined || response.kind === 'proposed') {
    throw new Error(`expected the answer to a question, got ${response.kind} for ${response.id}`);
  }
  if (read.phase !== 'asked') throw duplicateResponse(response, read.phase);
  read.phase = response.kind;
  if (response.kind !== 'readable') return;
  read.index = response.index;
  if (world.options.linearizableReads !== false && response.index < read.floor) {
    const detail = `${read.node} answered at ${response.index}, ${read.floor} was committed`;
    throw new InvariantViolation('linearizable reads', detail);
  }
}

function duplicateResponse(response: ConsensusResponse, before: string): InvariantViolation {
  const detail = `${response.id} was answered ${before}, then ${response.kind}`;
  return new InvariantViolation('one answer', detail);
}
