import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import type { Clock } from '../../../core/time/clock.ts';
import { failOutcome, formatError } from '../outcomes.ts';

/** Conflicts rarely abort every transaction for this long, and no outage is claimed this soon. */
const reconnectAfterNs = 1e9;

/**
 * Replaces a client whose operations have only failed for a while. User code may rightly report that
 * it has sent nothing on a dead connection, and the node would be blamed for that outage. A client
 * that holds a lock is kept, because closing its session would release the lock unnoticed.
 */
export async function withReconnection(
  connect: () => Promise<Client>,
  clock: Pick<Clock, 'nowNs'>,
): Promise<Client> {
  let client: Client | undefined = await connect();
  let failingSinceNs: number | undefined;
  const heldLocks = new Set<Op['key']>();
  return {
    async invoke(op) {
      try {
        client ??= await connect();
      } catch (error) {
        return failOutcome('unreachable', `not connected: ${formatError(error)}`);
      }
      const current = client;
      const outcome = await current.invoke(op);
      if (op.op === 'acquire' && outcome.phase === 'ok') heldLocks.add(op.key);
      if (op.op === 'release') heldLocks.delete(op.key);
      failingSinceNs = mayBeDisconnected(outcome) ? (failingSinceNs ?? clock.nowNs()) : undefined;
      const failingNs = clock.nowNs() - (failingSinceNs ?? Infinity);
      if (failingNs >= reconnectAfterNs && heldLocks.size === 0) {
        client = undefined;
        failingSinceNs = undefined;
        // Closing may take seconds, which are no part of the operation.
        void current[Symbol.asyncDispose]();
      }
      return outcome;
    },
    async [Symbol.asyncDispose]() {
      await client?.[Symbol.asyncDispose]();
    },
  };
}

/** Only the node can report a mismatch. */
function mayBeDisconnected(outcome: Outcome): boolean {
  return (
    outcome.phase === 'fail' && (outcome.reason !== 'mismatch' || outcome.mayBeRefusal === true)
  );
}
