import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { isValidMembership } from '../members.ts';
import { stepOverlay } from './step-overlay.ts';
import type { MembershipResponse } from './messages.ts';
import { send } from './send.ts';
import type { StepContext } from './state.ts';

/** How long to wait for responses. A slower node may be dead. */
const responseTimeoutMs = 100;

/**
 * Tells the `wanted` nodes to join and all others to leave. The administrator retries until the
 * change is complete.
 */
export function changeMembers<Inner, Message>(
  context: StepContext<Inner, Message>,
  client: number,
  wanted: readonly NodeId[],
): void {
  const { state, nowMs } = context;
  if (!isValidMembership(wanted, state.nodes)) {
    replyToClient(context, client, { kind: 'refused', reason: 'impossible' });
    return;
  }
  if (state.membershipChange !== null) finishMembershipChange(context);
  const number = ++state.numbers;
  state.membershipChange = {
    number,
    client,
    deadlineMs: nowMs + responseTimeoutMs,
    responded: [],
    isDone: true,
  };
  for (const node of state.nodes) {
    const isWanted = wanted.includes(node);
    if (node !== state.self) send(context, node, { kind: 'attend', id: number, isWanted });
    else handleMembershipResponse(context, node, applyMembership(context, number, isWanted));
  }
}

/** Joins or leaves as requested, and reports whether that is complete. */
export function applyMembership<Inner, Message>(
  context: StepContext<Inner, Message>,
  id: number,
  isWanted: boolean,
): MembershipResponse {
  const { state, overlay } = context;
  stepOverlay(context, { kind: 'attend', isWanted });
  const standing = overlay.standing(state.overlay);
  const isOut = standing === 'out' && state.held.size === 0;
  return { kind: 'attending', id, isDone: isWanted ? standing === 'settled' : isOut };
}

/** Records a node's response to the pending membership change. */
export function handleMembershipResponse<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: NodeId,
  { id, isDone }: MembershipResponse,
): void {
  const { membershipChange, nodes } = context.state;
  if (membershipChange?.number !== id || membershipChange.responded.includes(from)) return;
  membershipChange.responded.push(from);
  membershipChange.isDone &&= isDone;
  if (membershipChange.responded.length === nodes.length) finishMembershipChange(context);
}

/** Ends the pending membership change, if any, and replies to its client. */
export function finishMembershipChange<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state } = context;
  if (state.membershipChange === null) return;
  const { client, isDone, responded } = state.membershipChange;
  state.membershipChange = null;
  const isOver = isDone && responded.length === state.nodes.length;
  replyToClient(
    context,
    client,
    isOver ? { kind: 'ok', value: null } : { kind: 'refused', reason: 'under-way' },
  );
}

function replyToClient<Inner, Message>(
  { effects }: StepContext<Inner, Message>,
  id: number,
  reply: Reply,
): void {
  effects.push({ kind: 'reply', id, reply, early: true });
}
