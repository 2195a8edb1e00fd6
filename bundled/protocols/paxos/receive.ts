import type { NodeId } from '../../../core/cluster/node-id.ts';
import { onAccept, onHeartbeat, onPrepare, onProbe } from './acceptor.ts';
import { onCatchUp } from './serve-catch-up.ts';
import { onAccepted } from './batches.ts';
import { onBehind, onPromise, onProbed, onReject } from './election.ts';
import { onTakeOver } from './leadership-transfer.ts';
import { requestCatchUp, onChosen } from './learner.ts';
import type { PaxosMessage } from './messages.ts';
import { onHeard } from './heartbeats.ts';
import { onSnapshot } from './snapshot.ts';
import type { StepContext } from './step-context.ts';

/** Dispatches a message. Ignores it if the sender is unknown or uses another node's ballot. */
export function receive(context: StepContext, from: NodeId, message: PaxosMessage): void {
  if (!context.state.peers.includes(from) || usesForeignBallot(from, message)) return;
  switch (message.kind) {
    case 'probe':
      onProbe(context, from, message);
      return;
    case 'probed':
      onProbed(context, from, message);
      return;
    case 'behind':
      onBehind(context, from, message);
      return;
    case 'prepare':
      onPrepare(context, from, message);
      return;
    case 'promise':
      onPromise(context, from, message);
      return;
    case 'accept':
      onAccept(context, from, message);
      return;
    case 'accepted':
      onAccepted(context, from, message);
      return;
    case 'reject':
      onReject(context, message);
      return;
    case 'heartbeat':
      onHeartbeat(context, from, message);
      return;
    case 'heard':
      onHeard(context, from, message);
      return;
    case 'take-over':
      onTakeOver(context, from, message);
      return;
    case 'knows':
      requestCatchUp(context, from, message.chosen);
      return;
    case 'catch-up':
      onCatchUp(context, from, message);
      return;
    case 'chosen':
      onChosen(context, message);
      return;
    case 'snapshot':
      onSnapshot(context, from, message);
      return;
  }
}

/** Only a ballot's owner may propose in it. */
function usesForeignBallot(from: NodeId, message: PaxosMessage): boolean {
  switch (message.kind) {
    case 'probe':
    case 'prepare':
    case 'accept':
    case 'heartbeat':
    case 'take-over':
      return message.ballot.node !== from;
    default:
      return false;
  }
}
